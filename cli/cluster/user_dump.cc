#include "cli/cluster/user_dump.h"

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>

#include "common/metadata/scram_user.h"

namespace cli {
namespace {

/// The text after the first `label`; nullopt if there is none.
std::optional<std::string_view> text_after(std::string_view text, std::string_view label) {
    const size_t at = text.find(label);
    if (at == std::string_view::npos) return std::nullopt;
    return text.substr(at + label.size());
}

std::optional<int64_t> number_after(std::string_view text, std::string_view label) {
    const auto rest = text_after(text, label);
    int64_t number = 0;
    if (!rest ||
        std::from_chars(rest->data(), rest->data() + rest->size(), number).ec != std::errc{})
        return std::nullopt;
    return number;
}

/// Nullopt unless the keys are valid for the hash. The texts are in Base64.
std::optional<identity::ScramCredential> decoded_credential(identity::Hash hash,
                                                            std::string_view salt,
                                                            std::string_view stored_key,
                                                            std::string_view server_key,
                                                            int64_t iterations) {
    identity::ScramCredential out{
        identity::from_base64(salt).value_or(""), identity::from_base64(stored_key).value_or(""),
        identity::from_base64(server_key).value_or(""), static_cast<int>(iterations)};
    const size_t size = identity::size_of(hash);
    if (out.salt.empty() || out.stored_key.size() != size || out.server_key.size() != size ||
        iterations < 1 || iterations != out.iterations)
        return std::nullopt;
    return out;
}

std::string string_member(const nlohmann::json& object, const char* name) {
    const auto found = object.find(name);
    return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

int64_t integer_member(const nlohmann::json& object, const char* name) {
    const auto found = object.find(name);
    return found != object.end() && found->is_number_integer() ? found->get<int64_t>() : -1;
}

}  // namespace

base::Status UserDump::malformed(const std::string& what) const {
    return base::invalid("line " + std::to_string(line_) + ": " + what);
}

base::Status UserDump::add_line(std::string_view line) {
    ++line_;
    if (line.starts_with("Snapshot end offset: ") || line.starts_with("KRaft bootstrap snapshot")) {
        snapshot_ = number_after(line, "offset: ").value_or(0);
        snapshots_[*snapshot_].clear();
        segment_.reset();
    } else if (line.starts_with("Log starting offset: ")) {
        segment_ = number_after(line, "offset: ").value_or(0);
        segments_.emplace(*segment_, *segment_);
        snapshot_.reset();
    } else if (line.starts_with("baseOffset: ")) {
        if (segment_) segments_[*segment_] = number_after(line, "lastOffset: ").value_or(-1) + 1;
    } else if (line.starts_with("Configs for user-principal '")) {
        return add_zookeeper_user(line);
    } else if (const auto payload = text_after(line, " payload: ")) {
        if (payload->starts_with("Error at "))
            return malformed("the tool could not decode a record\nUse the cluster's own version.");
        has_records_ = has_records_ || payload->starts_with(R"({"type":)");
        if (payload->starts_with(R"({"type":"USER_SCRAM_CREDENTIAL_RECORD")") ||
            payload->starts_with(R"({"type":"REMOVE_USER_SCRAM_CREDENTIAL_RECORD")"))
            return add_record(line.substr(0, line.size() - payload->size()), *payload);
    }
    return base::ok();
}

base::Status UserDump::add_record(std::string_view prefix, std::string_view json) {
    const auto record = nlohmann::json::parse(json, nullptr, /*allow_exceptions=*/false);
    if (!record.is_object() || !record.contains("data")) return malformed("the record is not JSON");
    const nlohmann::json& data = record.at("data");
    const int64_t mechanism = std::clamp<int64_t>(integer_member(data, "mechanism"), -1, INT8_MAX);
    const auto hash = metadata::scram_hash(static_cast<int32_t>(mechanism));
    const std::string user = string_member(data, "name");
    if (!hash || user.empty()) return malformed("the record lacks a user or a known mechanism");
    // With --skip-record-metadata there are no offsets, but the segment's end is as good.
    Change change{
        number_after(prefix, "offset: ").value_or(segment_ ? segments_[*segment_] - 1 : 0),
        {user, *hash},
        std::nullopt};
    if (!string_member(record, "type").starts_with("REMOVE_")) {
        change.credential = decoded_credential(
            *hash, string_member(data, "salt"), string_member(data, "storedKey"),
            string_member(data, "serverKey"), integer_member(data, "iterations"));
        if (!change.credential) return malformed("the record lacks a valid salt, key or count");
    }
    (snapshot_ ? snapshots_[*snapshot_] : log_).push_back(std::move(change));
    return base::ok();
}

/// "Configs for user-principal 'ann' are
/// SCRAM-SHA-256=salt=…,stored_key=…,server_key=…,iterations=…"
base::Status UserDump::add_zookeeper_user(std::string_view line) {
    has_records_ = true;
    const std::string_view rest = line.substr(line.find('\'') + 1);
    const size_t name_size = rest.rfind("' are ");
    if (name_size == std::string_view::npos) return malformed("it does not name a user");
    for (const char* const mechanism : {"SCRAM-SHA-256", "SCRAM-SHA-512"}) {
        const auto hash = identity::scram_hash(mechanism);
        const auto fields = text_after(rest.substr(name_size), std::string(mechanism) + "=");
        if (!hash || !fields) continue;
        const auto field = [&fields](std::string_view label) {
            const std::string_view value = text_after(*fields, label).value_or("");
            return value.substr(0, value.find(','));
        };
        auto credential =
            decoded_credential(*hash, field("salt="), field("stored_key="), field("server_key="),
                               number_after(*fields, "iterations=").value_or(-1));
        if (!credential)
            return malformed(
                "it lacks a valid salt or key\nOnly kafka-configs.sh --zookeeper prints them.");
        log_.push_back({0, {std::string(rest.substr(0, name_size)), *hash}, std::move(credential)});
    }
    return base::ok();
}

base::Result<StoredCredentials> UserDump::credentials() const {
    if (!has_records_)
        return base::invalid(
            "this is not a dump of Kafka's metadata\nMake one on a controller: kafka-dump-log.sh "
            "--cluster-metadata-decoder --files FILE,FILE…");
    const int64_t snapshot_end = snapshots_.empty() ? 0 : snapshots_.rbegin()->first;
    int64_t covered = snapshot_end;
    for (const auto& [start, end] : segments_) {
        if (start > covered)
            return base::invalid("the dump lacks the records from offset " +
                                 std::to_string(covered) + " to " + std::to_string(start - 1) +
                                 "\nDump the newest .checkpoint file and all .log files.");
        covered = std::max(covered, end);
    }
    std::vector<Change> changes = log_;
    std::erase_if(changes, [&](const Change& change) { return change.offset < snapshot_end; });
    std::ranges::stable_sort(changes, {}, &Change::offset);
    if (!snapshots_.empty()) {
        const std::vector<Change>& snapshot = snapshots_.rbegin()->second;
        changes.insert(changes.begin(), snapshot.begin(), snapshot.end());
    }
    StoredCredentials out;
    for (const Change& change : changes) {
        if (change.credential) out[change.key] = *change.credential;
        else out.erase(change.key);
    }
    return out;
}

}  // namespace cli
