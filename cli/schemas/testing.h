#pragma once
#include <gtest/gtest.h>

#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "cli/schemas/registry_client.h"
#include "registry/api/api.h"

namespace cli {

/// The registry's own API and state, without sockets.
class InMemoryRegistry {
  public:
    /// Must not outlive this.
    RegistryClient client() {
        RegistrySettings settings;
        settings.urls = {url};
        const auto transport = [this](const std::string&, const RegistryRequest& request, auto) {
            return base::Result<RegistryResponse>(serve(request));
        };
        return {settings, transport, std::chrono::seconds(1)};
    }

    /// The request must succeed.
    void send(const std::string& method, const std::string& path, const Json& body = {}) {
        const auto response = serve({method, path, body.is_null() ? "" : body.dump()});
        ASSERT_EQ(response.status, 200) << method << " " << path << ": " << response.body;
    }
    void add(const std::string& subject, const std::string& text, Json more = Json::object()) {
        more["schema"] = text;
        send("POST", registry::remote::subject_path(subject) + "/versions", more);
    }

    std::string url = "http://registry";
    int requests = 0;
    bool is_down = false;

  private:
    RegistryResponse serve(const RegistryRequest& request) {
        const std::map<std::string, http::Method> methods{{"GET", http::Method::get},
                                                          {"POST", http::Method::post},
                                                          {"PUT", http::Method::put},
                                                          {"DELETE", http::Method::del}};
        ++requests;
        if (is_down) return {500, ""};
        const auto operation =
            registry::api::route(methods.at(request.method), request.path, request.body);
        if (!operation) return {operation.error().status, operation.error().body};
        const auto outcome = registry::api::run(*operation, {state_, options_, &cache_});
        for (const auto& [key, value] : outcome.records) EXPECT_TRUE(state_.apply(key, value).ok());
        return {outcome.response.status, outcome.response.body};
    }

    registry::State state_;
    registry::Options options_;
    registry::SchemaCache cache_;
};

/// An Avro record with these fields, which are JSON.
inline std::string avro_record(const std::string& name, const std::string& fields = "") {
    return R"({"type":"record","name":")" + name + R"(","fields":[)" + fields + "]}";
}

}  // namespace cli
