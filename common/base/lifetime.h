#pragma once
#include <memory>
#include <utility>

namespace base {

/// Lets an object give out callbacks that may outlive it. A guarded callback may be passed through
/// other threads, but must be called on the thread that ends the lifetime.
class Lifetime {
  public:
    Lifetime() = default;
    Lifetime(const Lifetime&) = delete;
    Lifetime& operator=(const Lifetime&) = delete;

    /// Wraps a callback, which does nothing once this lifetime has ended or is destroyed.
    template <class Callback>
    auto guard(Callback callback) const {
        return [token = std::weak_ptr(token_),
                callback = std::move(callback)](auto&&... arguments) mutable {
            if (!token.expired()) callback(std::forward<decltype(arguments)>(arguments)...);
        };
    }

    void end() { token_.reset(); }

  private:
    std::shared_ptr<const bool> token_ = std::make_shared<const bool>();
};

}  // namespace base
