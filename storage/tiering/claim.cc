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

base::Result<int64_t> bucket_id_in(const base::Result<base::Bytes>& claim,
                                   const std::string& cluster_id) {
    RETURN_IF_ERROR(claim.status());
    std::map<std::string, std::string> values;
    for (std::string_view text = base::as_text(*claim); !text.empty();) {
        const std::string_view line = base::take_line(text);
        if (const size_t equals = line.find('='); equals != std::string_view::npos)
            values.emplace(base::trimmed(line.substr(0, equals)),
                           base::trimmed(line.substr(equals + 1)));
    }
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
                return done(base::precondition("the bucket has no " + claim_key +
                                               ": correct bucket.url, or mount its folder"));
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

}  // namespace tiering
