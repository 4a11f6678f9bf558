#pragma once
#include <fmt/core.h>

/// libfmt already contains the function that formats log lines. Without this declaration every file
/// that logs would instantiate it again, which often takes longer than the rest of the file.
extern template void fmt::detail::vformat_to<char>(buffer<char>&, basic_string_view<char>,
                                                   basic_format_args<FMT_BUFFER_CONTEXT(char)>,
                                                   locale_ref);
