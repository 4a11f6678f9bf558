#include "cli/schemas/changes.h"

#include <nlohmann/json.hpp>

namespace cli {

RegistryRequest upload_request(const std::string& path, const RegisteredSchema& schema,
                               const UploadOptions& options) {
    std::string query;
    // normalize=false would override the subject's configuration in some registries.
    if (options.normalize) query += "&normalize=true";
    if (options.force) query += "&force=true";
    if (options.verbose) query += "&verbose=true";
    if (!query.empty()) query.front() = '?';
    return {"POST", path + query, registry::remote::request_body(schema).dump()};
}

base::Result<RegistrationResult> register_schema(RegistryClient& client,
                                                 const RegisteredSchema& schema,
                                                 const UploadOptions& options) {
    const std::string path = registry::remote::subject_path(schema.name.subject);
    const RegistryRequest lookup = upload_request(path, schema, options);
    const auto existing = client.call(lookup);
    if (absl::IsUnavailable(existing.status()) || absl::IsDeadlineExceeded(existing.status()))
        return existing.status();
    ASSIGN_OR_RETURN(Json result, existing.ok() ? existing
                                                : client.call(upload_request(path + "/versions",
                                                                             schema, options)));
    // Older registries respond with the id alone.
    if (!result.contains("version")) {
        ASSIGN_OR_RETURN(result, client.call(lookup));
    }
    return RegistrationResult{registry::remote::number_field(result, "version"),
                              registry::remote::number_field(result, "id"), existing.ok()};
}

base::Status delete_schema(RegistryClient& client, const std::string& subject, int32_t version,
                           bool permanent) {
    const std::string path = version == 0 ? registry::remote::subject_path(subject)
                                          : registry::remote::version_path({subject, version});
    // The API requires the soft deletion first.
    const base::Status soft = client.call({"DELETE", path}).status();
    if (!absl::IsNotFound(soft)) RETURN_IF_ERROR(soft);
    return permanent ? client.call({"DELETE", path + "?permanent=true"}).status() : base::ok();
}

bool is_supported_config(std::string_view field) {
    return field == "compatibility" || field == "normalize" || field == "compatibilityPolicy";
}

RegistryRequest config_request(const std::string& scope,
                               const std::map<std::string, std::string>& fields) {
    Json body = Json::object();
    for (const auto& [field, value] : fields) body[field] = Json::parse(value);
    return {"PUT", registry::remote::scope_path("config", scope), body.dump()};
}

}  // namespace cli
