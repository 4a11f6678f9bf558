#pragma once
#include <string>
#include <string_view>

namespace config {

/// What a value still has that was meant to be gone before a node reads it: quotes, a variable of a
/// shell, a template, a placeholder. "$HOME is for a shell to fill in; write what it stands for".
/// Empty: nothing of that kind.
std::string slip_in(std::string_view value);

/// The same for a directory; also ~, a URI, and {host} where an absolute path would begin.
std::string slip_in_path(std::string_view path);

/// A key that is no option, for messages. What can't be a name is hidden: it may be a line of a
/// private key or a password, after one that lacks the backslash at its end.
std::string shown_key(std::string_view key);

}  // namespace config
