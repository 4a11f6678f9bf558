#include "broker/access/scram_users.h"

#include <openssl/rand.h>

#include <array>

#include "absl/strings/escaping.h"
#include "base/check.h"
#include "broker/access/tokens.h"
#include "metadata/scram_user.h"

namespace broker {

namespace {

using identity::Hash;
using identity::ScramCredential;
using Users = metadata::PersistentMap<std::string, std::shared_ptr<const metadata::ScramUser>>;

const ScramCredential* credential(const metadata::ScramUser& user, Hash hash) {
    const auto found = user.credentials.find(hash);
    return found == user.credentials.end() ? nullptr : &found->second;
}

/// The data from which credentials for unknown users are faked, so that they resemble real ones.
struct Known {
    Users users;  // from which the fields below were derived
    std::set<identity::ScramParameters> looks;
    std::string first_key;  // empty if no user has this mechanism

    void look_at(const Users& now, Hash hash) {
        if (users.same_as(now)) return;
        users = now;
        looks.clear();
        first_key.clear();
        for (const auto& [name, user] : users) {
            const auto* one = credential(*user, hash);
            if (one == nullptr) continue;
            if (looks.empty()) first_key = one->server_key;
            looks.insert(identity::scram_parameters_of(*one));
        }
    }
    /// A value that all nodes share and, once there are users, no client knows.
    const std::string& secret(const metadata::Image& image) const {
        return first_key.empty() ? image.cluster_id() : first_key;
    }
};

}  // namespace

std::string scram_random() {
    std::array<char, 24> random{};
    CHECK(RAND_bytes(reinterpret_cast<unsigned char*>(random.data()), random.size()) == 1);
    return {random.data(), random.size()};
}

identity::MechanismFactory scram_logins(Hash hash, const Access::GetImage& image,
                                        std::string token_key) {
    return [hash, image, known = std::make_shared<Known>(),
            tokens = std::make_shared<Tokens>(hash, std::move(token_key))] {
        const auto now = image();
        known->look_at(now->scram_users(), hash);
        auto lookup = [hash, image, tokens](const identity::ScramName& who) {
            std::optional<ScramCredential> out;
            const auto now = image();
            if (who.token) return tokens->credential(*now, who.name);
            const auto* user = now->scram_users().find(who.name);
            const auto* found = user != nullptr ? credential(**user, hash) : nullptr;
            if (found != nullptr) out = *found;
            return out;
        };
        return identity::scram(
            identity::ScramServer(hash, absl::Base64Escape(scram_random()), known->secret(*now),
                                  std::move(lookup), known->looks),
            [image](const std::string& id) { return Tokens::owner(*image(), id); });
    };
}

}  // namespace broker
