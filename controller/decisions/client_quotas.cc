#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <set>

#include "common/metadata/records.h"
#include "common/security/rights/quotas.h"
#include "controller/decisions/security.h"

namespace controller {

namespace {

using kafka::Error;
using kafka::ErrorCode;
using rights::Quota;
using rights::QuotaEntity;
using QuotaEntry = kafka::AlterClientQuotasRequest::EntryData;

Error invalid(std::string reason) { return {ErrorCode::invalid_request, std::move(reason)}; }

/// The address in the canonical form that connections report; nullopt if `text` is not an address.
std::optional<std::string> address_of(const std::string& text) {
    for (const int family : {AF_INET, AF_INET6}) {
        std::array<std::byte, sizeof(in6_addr)> address{};
        std::array<char, INET6_ADDRSTRLEN> out{};
        if (inet_pton(family, text.c_str(), address.data()) == 1)
            return inet_ntop(family, address.data(), out.data(), out.size());
    }
    return std::nullopt;
}

std::optional<Error> value_refusal(Quota quota, const QuotaEntry::OpData& op) {
    if (!std::isfinite(op.value) || op.value <= 0)
        return invalid("Quota " + op.key + " must be greater than 0");
    const bool is_integral =
        quota != Quota::request_percentage && quota != Quota::controller_mutation_rate;
    if (is_integral && op.value != std::floor(op.value))
        return invalid("Configuration " + op.key + " must be a whole number");
    const bool is_int = quota == Quota::connection_creation_rate;
    if (is_integral && op.value > (is_int ? std::numeric_limits<int32_t>::max() : 0x1p63))
        return invalid("Proposed value for " + op.key + " is too large for " +
                       (is_int ? "an INT." : "a LONG."));
    return std::nullopt;
}

/// The records that alter one entity, or the error that leaves it unchanged.
kafka::Outcome<Records> alter_entity(const State& state, const QuotaEntity& entity,
                                     const std::vector<QuotaEntry::OpData>& ops) {
    Records records;
    std::set<Quota> seen;
    for (const auto& op : ops) {
        const auto quota = rights::quota(op.key);
        if (!quota || (*quota == Quota::connection_creation_rate) != entity.ip.has_value())
            return invalid("Invalid configuration key " + op.key);
        if (!seen.insert(*quota).second) return invalid("Duplicate quota key " + op.key);
        std::optional<double> limit;
        if (!op.remove) {
            if (auto error = value_refusal(*quota, op)) return *std::move(error);
            limit = op.value;
        }
        if (state.image.quotas()->of(*quota, entity) != limit)
            records.push_back(metadata::quota_record(*quota, entity, limit));
    }
    return records;
}

}  // namespace

kafka::Outcome<QuotaEntity> quota_entity_of(const std::vector<kafka::QuotaEntityPart>& parts) {
    QuotaEntity out;
    for (const auto& part : parts) {
        auto* const name = part.entity_type == "user"        ? &out.user
                           : part.entity_type == "client-id" ? &out.client_id
                           : part.entity_type == "ip"        ? &out.ip
                                                             : nullptr;
        if (name == nullptr)
            return invalid("Unhandled client quota entity type: " + part.entity_type);
        if (*name) return invalid("Duplicate client quota entity type: " + part.entity_type);
        if (part.entity_name && part.entity_name->empty())
            return invalid("Empty " + part.entity_type + " not supported");
        *name = part.entity_name.value_or("");
    }
    if (out == QuotaEntity{}) return invalid("Invalid empty client quota entity");
    if (!out.ip) return out;
    if (out.user || out.client_id)
        return invalid(
            "Invalid quota entity combination: an ip can't be combined with a user or a client-id");
    if (out.ip->empty()) return out;
    const auto address = address_of(*out.ip);
    if (!address) return invalid(*out.ip + " is not a valid IP");
    out.ip = address;
    return out;
}

Decision<kafka::AlterClientQuotasResponse> alter_client_quotas(
    const State& state, const kafka::AlterClientQuotasRequest& request) {
    Decision<kafka::AlterClientQuotasResponse> d;
    std::set<QuotaEntity> seen;
    const auto alter = [&](const QuotaEntry& entry) -> std::optional<Error> {
        const auto entity = quota_entity_of(entry.entity);
        if (!entity) return entity.error();
        if (!seen.insert(*entity).second) return invalid("Duplicate client quota entity");
        auto records = alter_entity(state, *entity, entry.ops);
        if (!records) return records.error();
        std::ranges::move(*records, std::back_inserter(d.records));
        return std::nullopt;
    };
    auto refusal = level_refusal(state.image);
    for (const auto& entry : request.entries) {
        auto& out = d.response.entries.emplace_back();
        out.entity = entry.entity;
        out.error_message.reset();
        const auto error = refusal ? refusal : alter(entry);
        if (!error) continue;
        out.error_code = error->code;
        out.error_message = error->message;
    }
    if (d.records.size() > max_changes) {
        for (auto& out : d.response.entries) {
            out.error_code = too_many_changes().code;
            out.error_message = too_many_changes().message;
        }
        d.records.clear();
    }
    if (request.validate_only) d.records.clear();
    return d;
}

}  // namespace controller
