#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/status.h"

namespace tiering {

/// Where sealed bytes belong. They can't be opened anywhere else.
struct SealedPlace {
    std::string key;  // of the object; its name says whether it is encrypted
    uint64_t position = 0;
};

/// Seals the parts of objects with a checksum or, with a key, by AES-256-GCM. Callable from any
/// thread.
class KeyRing {
  public:
    /// Without keys.
    KeyRing() = default;
    /// From the text of bucket.key.file. kInvalidArgument names the line.
    static base::Result<KeyRing> parse(std::string_view text);
    /// A random line for that file.
    static std::string new_key();

    bool encrypts() const { return !keys_.empty(); }
    bool has_other_keys() const { return keys_.size() > 1; }
    /// In hexadecimal, in the order of the file. They reveal nothing of the keys.
    std::vector<std::string> ids() const;
    /// Has only the key that encrypts.
    KeyRing without_other_keys() const;
    /// Seals, in place, the bytes of an object from `place.position` to its end.
    void seal(base::Bytes& object, const SealedPlace&) const;
    /// The reverse, of those bytes alone. kDataLoss if they are damaged or belong elsewhere;
    /// kFailedPrecondition if the key is missing or a newer version wrote them.
    base::Status open(base::Bytes& sealed, const SealedPlace&) const;

  private:
    struct Key {
        std::string id;
        std::string secret;
    };

    base::Status decrypt(base::Bytes&, const SealedPlace&) const;

    std::vector<Key> keys_;  // the first one encrypts
};

}  // namespace tiering
