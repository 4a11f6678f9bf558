#pragma once
#include <map>
#include <string>
#include <string_view>

#include "cli/schemas/registry_client.h"

namespace cli {

struct UploadOptions {
    bool normalize = false;
    bool force = false;    // register it without a compatibility check
    bool verbose = false;  // report the reasons of an incompatibility
};
/// For a registration, look-up or compatibility check. `path` has no query.
RegistryRequest upload_request(const std::string& path, const RegisteredSchema&,
                               const UploadOptions& = {});

struct RegistrationResult {
    int32_t version = 0;
    int32_t id = 0;
    bool existed = false;
};
/// Adds the schema to its subject, unless the subject has it already.
base::Result<RegistrationResult> register_schema(RegistryClient&, const RegisteredSchema&,
                                                 const UploadOptions& = {});

/// Deletes one version, or with 0 the whole subject. It may be soft-deleted already.
base::Status delete_schema(RegistryClient&, const std::string& subject, int32_t version = 0,
                           bool permanent = false);

/// Whether Moldau's registry stores this field of a config.
bool is_supported_config(std::string_view field);
/// Sets these fields, whose values are JSON texts, and keeps the others.
RegistryRequest config_request(const std::string& scope,
                               const std::map<std::string, std::string>& fields);

}  // namespace cli
