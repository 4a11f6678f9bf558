#include "storage/tiering/claim.h"

#include <map>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "common/base/text_file.h"

namespace tiering {

namespace {

using io::object::Store;

std::map<std::string, std::string> properties_in(base::View object) {
    std::map<std::string, std::string> values;
    for (std::string_view text = base::as_text(object); !text.empty();) {
        const std::string_view line = base::take_line(text);
        if (const size_t equals = line.find('='); equals != std::string_view::npos)
            values.emplace(base::trimmed(line.substr(0, equals)),
                           base::trimmed(line.substr(equals + 1)));
    }
    return values;
}

base::Status awaits_objection() {
    return absl::AbortedError(
        "this broker's disk was last used in another place or before a reboot, so it waits 30 s "
        "for a broker that still runs on a copy");
}

base::Status is_copy_of_a_disk() {
    return base::precondition(
        "another running broker uses this bucket with a copy of this broker's disk. If this one is "
        "the clone, change its bucket.url; otherwise stop the clone, and restart this one");
}

base::Result<int64_t> bucket_id_in(const base::Result<base::Bytes>& claim,
                                   const std::string& cluster_id) {
    RETURN_IF_ERROR(claim.status());
    auto values = properties_in(*claim);
    int64_t id = 0;
    if (values["cluster.id"].empty() || !absl::SimpleAtoi(values["bucket.id"], &id))
        return base::data_loss(claim_key + " in the bucket lacks cluster.id or bucket.id");
    if (values["cluster.id"] == cluster_id) return id;
    constexpr size_t max_quoted_bytes = 100;
    return base::precondition(
        absl::StrCat("bucket.url belongs to cluster ",
                     absl::CHexEscape(values["cluster.id"].substr(0, max_quoted_bytes)),
                     ", and this is ", cluster_id, ": give each cluster its own prefix"));
}

}  // namespace

void claim_bucket(Store& store, const std::string& cluster_id, std::optional<int64_t> new_bucket_id,
                  base::Function<void(base::Result<int64_t>)> done) {
    store.get(
        claim_key, std::nullopt,
        [&store, cluster_id, new_bucket_id, done = std::move(done)](const auto& claim) mutable {
            if (!absl::IsNotFound(claim.status())) return done(bucket_id_in(claim, cluster_id));
            if (!new_bucket_id)
                return done(base::precondition(
                    "the bucket has no " + claim_key +
                    ": correct bucket.url, or mount its folder. If that object was deleted, or the "
                    "bucket is meant to be new: moldau bucket claim"));
            const auto text =
                absl::StrCat("cluster.id=", cluster_id, "\nbucket.id=", *new_bucket_id, "\n");
            const base::View body = base::as_bytes(text);
            // Another broker may write one at the same time, so what counts is read back.
            auto read_back = [&store, cluster_id,
                              done = std::move(done)](const base::Status& put) mutable {
                if (!put.ok() && !absl::IsAlreadyExists(put)) return done(put);
                store.get(claim_key, std::nullopt,
                          [cluster_id, done = std::move(done)](const auto& written) mutable {
                              done(bucket_id_in(written, cluster_id));
                          });
            };
            store.put(claim_key, {body.begin(), body.end()}, Store::Put::if_absent,
                      std::move(read_back));
        });
}

void DiskClaim::check(base::InstantMs now, base::Function<void(base::Status)> done) {
    if (is_copy_) return done(is_copy_of_a_disk());
    store_.get(key_, std::nullopt, [this, now, done = std::move(done)](const auto& stored) mutable {
        if (stored.ok()) return decide(*stored, now, std::move(done));
        if (absl::IsNotFound(stored.status()))
            return write(own_text(), Store::Put::if_absent, std::move(done));
        // The owner may not have seen the challenge either.
        if (challenged_at_) challenged_at_ = now;
        done(stored.status());
    });
}

void DiskClaim::decide(base::View stored, base::InstantMs now,
                       base::Function<void(base::Status)> done) {
    auto values = properties_in(stored);
    const std::string owner = values["owner"], challenger = values["challenger"];
    if (owner == place_) {
        challenged_at_.reset();
        if (challenger.empty() && values["incarnation"] == incarnation_) return done(base::ok());
        return write(own_text(), Store::Put::always, std::move(done));  // also objects
    }
    if (!challenged_at_)
        return write(absl::StrCat("owner=", owner, "\nincarnation=", values["incarnation"],
                                  "\nchallenger=", place_, "\n"),
                     Store::Put::always,
                     [this, now, done = std::move(done)](const base::Status& status) mutable {
                         if (status.ok()) challenged_at_ = now;
                         done(status.ok() ? awaits_objection() : status);
                     });
    is_copy_ = challenger != place_;
    if (is_copy_) return done(is_copy_of_a_disk());
    if (now - *challenged_at_ < wait_ms) return done(awaits_objection());
    write(own_text(), Store::Put::always, std::move(done));
}

void DiskClaim::read_incarnation(Store& store, const std::string& disk_id,
                                 base::Function<void(base::Result<std::string>)> done) {
    store.get(key_of(disk_id), std::nullopt, [done = std::move(done)](const auto& stored) mutable {
        if (stored.ok()) done(properties_in(*stored)["incarnation"]);
        else if (absl::IsNotFound(stored.status())) done(std::string());
        else done(stored.status());
    });
}

std::string DiskClaim::own_text() const {
    return absl::StrCat("owner=", place_, "\nincarnation=", incarnation_, "\n");
}

void DiskClaim::write(const std::string& text, Store::Put how,
                      base::Function<void(base::Status)> done) {
    const base::View body = base::as_bytes(text);
    store_.put(key_, {body.begin(), body.end()}, how,
               [done = std::move(done)](const base::Status& status) mutable {
                   done(absl::IsAlreadyExists(status) ? awaits_objection() : status);
               });
}

}  // namespace tiering
