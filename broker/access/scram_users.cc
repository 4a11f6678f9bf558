#include "broker/access/scram_users.h"

#include <openssl/rand.h>

#include <array>

#include "absl/strings/escaping.h"
#include "broker/access/tokens.h"
#include "common/base/check.h"
#include "common/metadata/scram_user.h"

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
struct DecoySource {
    Users users;  // from which the fields below were derived
    std::set<identity::ScramParameters> parameters;
    std::string first_key;  // empty if no user has this mechanism

    void update(const Users& current, Hash hash) {
        if (users.same_as(current)) return;
        users = current;
        parameters.clear();
        first_key.clear();
        for (const auto& [name, user] : users) {
            const auto* one = credential(*user, hash);
            if (one == nullptr) continue;
            if (parameters.empty()) first_key = one->server_key;
            parameters.insert(identity::scram_parameters_of(*one));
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
    return [hash, image, decoys = std::make_shared<DecoySource>(),
            tokens = std::make_shared<Tokens>(hash, std::move(token_key))] {
        const auto current = image();
        decoys->update(current->scram_users(), hash);
        auto lookup = [hash, image, tokens](const identity::ScramName& login) {
            std::optional<ScramCredential> out;
            const auto current = image();
            if (login.token) return tokens->credential(*current, login.name);
            const auto* user = current->scram_users().find(login.name);
            const auto* found = user != nullptr ? credential(**user, hash) : nullptr;
            if (found != nullptr) out = *found;
            return out;
        };
        return identity::scram(
            identity::ScramServer(hash, absl::Base64Escape(scram_random()),
                                  decoys->secret(*current), std::move(lookup), decoys->parameters),
            [image](const std::string& id) { return Tokens::owner(*image(), id); });
    };
}

}  // namespace broker
