#pragma once
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "common/io/object/store.h"

namespace io::object {

/// A store for tests and simulations, which decide when each call takes effect and whether it
/// fails.
class MemoryStore final : public Store {
  public:
    struct Call {
        std::string method;  // PUT, GET, LIST or DELETE
        std::string key;
        /// Carries it out. A test may skip this, or do it after `respond`.
        base::Function<void()> apply;
        /// With an error, or with OK for the outcome of `apply`.
        base::Function<void(const base::Status&)> respond;
    };

    std::map<std::string, base::Bytes> objects;
    /// Receives every call.
    base::Function<void(Call)> on_call = [](Call call) {
        call.apply();
        call.respond(base::ok());
    };

    void put(const std::string& key, base::Bytes body, Put how, Done<base::Status> done) override {
        submit("PUT", key, std::move(done), [this, key, body = std::move(body), how] {
            if (how == Put::if_absent && objects.contains(key)) return base::already_exists(key);
            objects[key] = body;
            return base::ok();
        });
    }
    void get(const std::string& key, std::optional<Range> range,
             Done<base::Result<base::Bytes>> done) override {
        submit("GET", key, std::move(done), [this, key, range]() -> base::Result<base::Bytes> {
            const auto found = objects.find(key);
            if (found == objects.end()) return base::not_found(key + " is missing");
            const base::View all = found->second;
            const Range wanted = range.value_or(Range{0, all.size()});
            if (wanted.position + wanted.size > all.size())
                return base::data_loss(key + " is truncated");
            const base::View part = all.subspan(wanted.position, wanted.size);
            return base::Bytes(part.begin(), part.end());
        });
    }
    void list(const std::string& prefix, Done<base::Result<Keys>> done) override {
        submit("LIST", prefix, std::move(done), [this, prefix]() -> base::Result<Keys> {
            Keys keys;
            for (const auto& [key, body] : objects)
                if (key.starts_with(prefix)) keys.push_back(key);
            return keys;
        });
    }
    void remove(const std::string& key, Done<base::Status> done) override {
        submit("DELETE", key, std::move(done), [this, key] {
            objects.erase(key);
            return base::ok();
        });
    }

  private:
    template <class T, class Work>
    void submit(const char* method, const std::string& key, Done<T> done, Work work) {
        const auto outcome = std::make_shared<T>();
        on_call({method, key, [outcome, work = std::move(work)] { *outcome = work(); },
                 [outcome, done = std::move(done)](const base::Status& status) mutable {
                     if (status.ok()) done(std::move(*outcome));
                     else done(status);
                 }});
    }
};

}  // namespace io::object
