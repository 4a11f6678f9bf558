#include "common/base/compiled_elsewhere.h"

#include <fmt/format.h>

// clang mangles this name differently from g++, which compiled libfmt.
template void fmt::detail::vformat_to<char>(buffer<char>&, basic_string_view<char>,
                                            basic_format_args<FMT_BUFFER_CONTEXT(char)>,
                                            locale_ref);
