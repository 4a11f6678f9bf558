#pragma once
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "cli/schemas/memory_registry.h"

namespace cli {

/// A MemoryRegistry that counts its requests, and can fail.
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
        ++requests;
        if (is_down) return {500, ""};
        return registry_.serve(request);
    }

    MemoryRegistry registry_;
};

/// An Avro record with these fields, which are JSON.
inline std::string avro_record(const std::string& name, const std::string& fields = "") {
    return R"({"type":"record","name":")" + name + R"(","fields":[)" + fields + "]}";
}

}  // namespace cli
