#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/io/http/target.h"

namespace http {

enum class Method : uint8_t { get, head, post, put, del };

/// As in a request line: "GET".
std::string_view name(Method);

/// Returns the parameters if the whole path matches the pattern. In a pattern, `{name}` matches one
/// segment that is not empty, and `{name...}` matches any text, including slashes or nothing.
std::optional<PathParameters> match_path(std::string_view pattern, std::string_view path);

/// A table of routes. A `Route` has the members `method` and `pattern`, and whatever else its owner
/// needs to authorize and handle a request.
template <class Route>
class Router {
  public:
    struct Match {
        /// Null if no route has both the method and the path: 404 if `allow` is empty, else 405.
        const Route* route = nullptr;
        PathParameters parameters = {};
        std::string allow = {};  // the methods declared for the path, for the Allow header
    };

    /// The patterns are relative to `prefix`, whose text must outlive the router.
    Router(std::string_view prefix, std::vector<Route> routes)
        : prefix_(prefix), routes_(std::move(routes)) {}

    /// The first route that matches wins. A GET route also serves HEAD.
    Match find(Method method, std::string_view path) const {
        Match miss;
        if (!path.starts_with(prefix_)) return miss;
        path.remove_prefix(prefix_.size());
        for (const Route& route : routes_) {
            auto parameters = match_path(route.pattern, path);
            if (!parameters) continue;
            if (route.method == method || (route.method == Method::get && method == Method::head))
                return {&route, *std::move(parameters)};
            if (miss.allow.find(name(route.method)) != std::string::npos) continue;
            miss.allow.append(miss.allow.empty() ? "" : ", ").append(name(route.method));
        }
        return miss;
    }

    const std::vector<Route>& routes() const { return routes_; }

  private:
    std::string_view prefix_;
    std::vector<Route> routes_;
};

}  // namespace http
