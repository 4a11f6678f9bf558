#include "cli/schemas/registry_client.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <thread>
#include <utility>

#include "common/base/backoff.h"
#include "services/registry/core/subject.h"
#include "services/registry/remote/loader.h"

namespace cli {
namespace {

namespace remote = registry::remote;
using std::chrono::milliseconds;

constexpr size_t kMaxListedSubjects = 2'000'000;

int error_code_of(const RegistryResponse& response) {
    const auto json = remote::parse_response(response.body);
    return json.ok() ? remote::number_field(*json, "error_code") : 0;
}

bool is_passing_failure(const RegistryResponse& response) {
    if (response.status == 429 || (response.status >= 502 && response.status <= 504)) return true;
    if (response.status != 500) return false;
    const int code = error_code_of(response);
    return code >= 50002 && code <= 50004;  // timed out, not forwarded, no leader
}

std::string remedy_for(int error_code) {
    switch (error_code) {
        case 40401:
            return "\nTo see the subjects: moldau schema list --deleted";
        case 40402:
            return "\nTo see the versions: moldau schema show SUBJECT";
        case 42205:
            return "\nTo see or change the mode: moldau schema config [SUBJECT]";
        default:
            return "";
    }
}

std::string with_deleted(const std::string& path, Deleted deleted) {
    return deleted == Deleted::included ? path + "?deleted=true" : path;
}

}  // namespace

RegistryClient::RegistryClient(const RegistrySettings& settings, RegistryTransport transport,
                               milliseconds timeout)
    : urls_(settings.urls),
      discovered_(settings.discovered),
      option_(settings.option),
      transport_(std::move(transport)),
      timeout_(timeout) {}

base::Result<RegistryClient> RegistryClient::connect(const Common& common,
                                                     const std::string& urls) {
    ASSIGN_OR_RETURN(const RegistrySettings settings, find_registry(common, urls));
    return RegistryClient(settings, curl_transport(settings), common.timeout());
}

base::Result<RegistryResponse> RegistryClient::send(const RegistryRequest& request,
                                                    milliseconds timeout) {
    base::Status failed;
    for (size_t tried = 0; tried < urls_.size(); ++tried) {
        auto response = transport_(url(), request, timeout / static_cast<int64_t>(urls_.size()));
        if (!absl::IsUnavailable(response.status()) && !absl::IsDeadlineExceeded(response.status()))
            return response;
        failed.Update(response.status());
        current_ = (current_ + 1) % urls_.size();
    }
    return base::Status(
        failed.code(), "can't reach the schema registry at " + base::message(failed) +
                           (discovered_ ? "\nThe brokers name this address. If it is another "
                                          "one from here, give that: --registry URL"
                                        : "\nCheck the address, and whether it is http or https."));
}

base::Result<Json> RegistryClient::call(const RegistryRequest& request) {
    using Clock = std::chrono::steady_clock;
    constexpr base::Backoff backoff{.initial_ms = 50, .max_ms = 1000};
    const auto deadline = Clock::now() + timeout_;
    for (int64_t retries = 0;; ++retries) {
        const auto left = std::chrono::ceil<milliseconds>(deadline - Clock::now());
        ASSIGN_OR_RETURN(const RegistryResponse response, send(request, left));
        if (response.status == 204) return Json();
        if (response.status == 200) {
            auto json = remote::parse_response(response.body);
            if (json.ok()) return json;
        }
        const base::Status error = response_error(response);
        if (!is_passing_failure(response)) return error;
        const milliseconds pause(backoff.delay_ms(retries));
        if (Clock::now() + pause >= deadline)
            return absl::DeadlineExceededError("gave up after --timeout: " + base::message(error));
        std::this_thread::sleep_for(pause);
        current_ = (current_ + 1) % urls_.size();
    }
}

base::Status RegistryClient::response_error(const RegistryResponse& response) const {
    const Json body = remote::parse_response(response.body).value_or(Json());
    std::string message = remote::text_field(body, "message");
    const bool has_message = !message.empty();
    if (!has_message) message = url() + " responds with HTTP " + std::to_string(response.status);
    if (response.status == 401)
        return absl::PermissionDeniedError(
            "can't log in to the schema registry: " + message + "\nGive a file with " + option_ +
            " that has sasl.* properties, or basic.auth.user.info=USER:PASSWORD.");
    if (response.status == 403) return absl::PermissionDeniedError(message);
    if (response.status == 409) return with_exit_code(Exit::unmet, base::precondition(message));
    if (has_message) message += remedy_for(remote::number_field(body, "error_code"));
    else if (response.status < 500)
        message +=
            ", but not as a schema registry does\nCheck the port: a registry's is often 8081.";
    return response.status == 404 ? base::not_found(message) : base::precondition(message);
}

base::Result<Json> RegistryClient::get_or_null(const std::string& path) {
    auto json = get(path);
    if (absl::IsNotFound(json.status())) return Json();
    return json;
}

base::Result<std::vector<std::string>> RegistryClient::subjects(const std::string& prefix,
                                                                Deleted deleted) {
    std::string path = deleted == Deleted::included ? "/subjects?deleted=true&" : "/subjects?";
    if (!prefix.empty()) path += "subjectPrefix=" + remote::percent_encoded(prefix) + "&";
    // Some registries limit a page, and others ignore the offset.
    std::set<std::string> names;
    for (size_t before = SIZE_MAX; names.size() != before;) {
        before = names.size();
        if (before > kMaxListedSubjects) return base::exhausted(url() + " has too many subjects");
        ASSIGN_OR_RETURN(const Json json, get(path + "offset=" + std::to_string(before)));
        ASSIGN_OR_RETURN(const auto page, remote::read_names(json));
        names.insert(page.begin(), page.end());
    }
    return std::vector<std::string>(names.begin(), names.end());
}

base::Result<std::vector<int32_t>> RegistryClient::versions(const std::string& subject,
                                                            Deleted deleted) {
    const std::string path = remote::subject_path(subject) + "/versions";
    ASSIGN_OR_RETURN(const Json json, get_or_null(with_deleted(path, deleted)));
    if (json.is_null()) return std::vector<int32_t>();
    ASSIGN_OR_RETURN(auto out, remote::read_versions(json));
    std::ranges::sort(out);
    return out;
}

base::Result<RegisteredSchema> RegistryClient::version(const SubjectVersion& name,
                                                       Deleted deleted) {
    ASSIGN_OR_RETURN(const Json json, get(with_deleted(remote::version_path(name), deleted)));
    return remote::read_schema(json, name);
}

base::Result<RegisteredSchema> RegistryClient::schema_with_id(int32_t id,
                                                              const std::string& context) {
    ASSIGN_OR_RETURN(const Json json, get(remote::id_path(id, context)));
    ASSIGN_OR_RETURN(RegisteredSchema out,
                     remote::read_schema(json, {registry::in_context(context, "")}));
    out.id = id;
    return out;
}

base::Result<registry::SchemaPtr> RegistryClient::parse(const RegisteredSchema& schema) {
    return remote::load_schema(
        schema, [this](const SubjectVersion& name) { return version(name, Deleted::included); });
}

base::Result<std::string> parse_subject(const std::string& text) {
    auto subject = registry::qualify(text);
    if (subject && !subject->empty()) return *std::move(subject);
    return base::invalid("'" + text.substr(0, 100) +
                         "' is not a subject\nSerializers use TOPIC-value and TOPIC-key.");
}

std::string parse_context(const std::string& text) {
    if (text.starts_with(":.")) return std::string(registry::context_of(text));
    return text.starts_with('.') ? text : "." + text;
}

}  // namespace cli
