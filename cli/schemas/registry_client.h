#pragma once
#include <chrono>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "cli/schemas/transport.h"
#include "cli/terminal/output.h"
#include "services/registry/remote/resources.h"

namespace cli {

using registry::remote::RegisteredSchema;
using registry::remote::SubjectVersion;

enum class Deleted : uint8_t { excluded, included };

/// A blocking client of a schema registry's REST API. It fails over between the registry's nodes,
/// and retries while the registry reports a passing failure, up to `timeout` for each request.
///
/// Errors have the registry's message and, where there is one, a remedy. Every 404 is kNotFound,
/// and an incompatible schema has the exit code `unmet`.
class RegistryClient {
  public:
    RegistryClient(const RegistrySettings&, RegistryTransport, std::chrono::milliseconds timeout);
    /// See find_registry().
    static base::Result<RegistryClient> connect(const Common&, const std::string& urls);

    /// Returns the URL of the node in use.
    const std::string& url() const { return urls_[current_]; }

    base::Result<Json> call(const RegistryRequest&);
    base::Result<Json> get(const std::string& path) { return call({"GET", path}); }
    /// Null instead of kNotFound.
    base::Result<Json> get_or_null(const std::string& path);

    /// In ascending order. An empty prefix selects all contexts.
    base::Result<std::vector<std::string>> subjects(const std::string& prefix, Deleted);
    /// In ascending order; empty if there is no such subject.
    base::Result<std::vector<int32_t>> versions(const std::string& subject, Deleted);
    base::Result<RegisteredSchema> version(const SubjectVersion&, Deleted);
    base::Result<RegisteredSchema> schema_with_id(int32_t id, const std::string& context);
    /// Fetches the references too.
    base::Result<registry::SchemaPtr> parse(const RegisteredSchema&);

  private:
    /// Tries each node once.
    base::Result<RegistryResponse> send(const RegistryRequest&, std::chrono::milliseconds timeout);
    base::Status response_error(const RegistryResponse&) const;

    std::vector<std::string> urls_;
    size_t current_ = 0;
    bool discovered_;
    std::string option_;
    RegistryTransport transport_;
    std::chrono::milliseconds timeout_;
};

/// The qualified form of a subject or scope that a user typed.
base::Result<std::string> parse_subject(const std::string& text);
/// "." or ".eu" for the value of --context, whose dot is optional.
std::string parse_context(const std::string& text);

}  // namespace cli
