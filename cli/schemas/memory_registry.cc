#include "cli/schemas/memory_registry.h"

#include <map>

#include "common/base/check.h"

namespace cli {

RegistryResponse MemoryRegistry::serve(const RegistryRequest& request) {
    const std::map<std::string, http::Method> methods{{"GET", http::Method::get},
                                                      {"POST", http::Method::post},
                                                      {"PUT", http::Method::put},
                                                      {"DELETE", http::Method::del}};
    const auto operation =
        registry::api::route(methods.at(request.method), request.path, request.body);
    if (!operation) return {operation.error().status, operation.error().body};
    const auto outcome = registry::api::run(*operation, {state_, options_, &cache_});
    for (const auto& [key, value] : outcome.records) CHECK(state_.apply(key, value).ok());
    return {outcome.response.status, outcome.response.body};
}

RegistryClient MemoryRegistry::client() {
    RegistrySettings settings;
    settings.urls = {"the copy of the registry"};
    const auto transport = [this](const std::string&, const RegistryRequest& request, auto) {
        return base::Result<RegistryResponse>(serve(request));
    };
    return {settings, transport, std::chrono::seconds(1)};
}

}  // namespace cli
