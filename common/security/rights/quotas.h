#pragma once
#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

namespace rights {

enum class Quota : uint8_t {
    producer_byte_rate,
    consumer_byte_rate,
    request_percentage,        // 100: one thread is busy with the client all the time
    controller_mutation_rate,  // partitions created or deleted per second
    connection_creation_rate,  // per IP address
};
inline constexpr size_t kQuotas = 5;
/// Kafka's name for the quota, such as "producer_byte_rate".
std::string_view name(Quota);
std::optional<Quota> quota(std::string_view name);

/// Quotas name users without their type: "ann" of "User:ann".
inline std::string_view user_of(std::string_view principal) {
    return principal.substr(principal.find(':') + 1);
}

/// The entity that a quota is set for. An empty name is the default for all without their own.
struct QuotaEntity {
    std::optional<std::string> user;  // "ann", without its type
    std::optional<std::string> client_id;
    std::optional<std::string> ip;

    auto operator<=>(const QuotaEntity&) const = default;
};

/// The configured quotas, and the lookup of the one that applies to a client.
class Quotas {
  public:
    /// A `limit` of nullopt removes the quota.
    void set(Quota, const QuotaEntity&, std::optional<double> limit);
    /// The limit set for exactly this entity.
    std::optional<double> of(Quota, const QuotaEntity&) const;
    /// Calls `use(quota, entity, limit)` for every configured quota, in a deterministic order.
    template <class Use>
    void each(Use use) const {
        for (size_t i = 0; i < limits_.size(); ++i)
            for (const auto& [entity, limit] : limits_[i])
                use(static_cast<Quota>(i), entity, limit);
    }
    bool empty() const { return *this == Quotas{}; }
    bool operator==(const Quotas&) const = default;

    struct Limit {
        double limit = 0;
        /// Whether usage is tracked per user, per client id, or per combination of both.
        bool by_user = false;
        bool by_client_id = false;

        bool operator==(const Limit&) const = default;
    };
    /// These return nullopt if there is no limit.
    std::optional<Limit> of_client(Quota, std::string_view user, std::string_view client_id) const;
    std::optional<double> of_address(std::string_view ip) const;

  private:
    using Name = std::optional<std::string_view>;
    using Key = std::tuple<Name, Name, Name>;  // user, client id, address
    struct Less {
        using is_transparent = void;
        static Key key(const QuotaEntity& e) { return {e.user, e.client_id, e.ip}; }
        static const Key& key(const Key& k) { return k; }
        bool operator()(const auto& a, const auto& b) const { return key(a) < key(b); }
    };

    const double* find(Quota, const Key&) const;

    std::array<std::map<QuotaEntity, double, Less>, kQuotas> limits_;  // by Quota
};

}  // namespace rights
