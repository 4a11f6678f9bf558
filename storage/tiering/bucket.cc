#include "storage/tiering/bucket.h"

#include <utility>

namespace tiering {

using io::object::Store;

template <class T>
Bucket::Done<T> Bucket::on_shard(Done<T> done) {
    return [&shard = shard_, done = std::move(done)](T result) mutable {
        shard.post([done = std::move(done), result = std::move(result)]() mutable {
            done(std::move(result));
        });
    };
}

void Bucket::put_records(std::string key, UploadSource source, const Limits& limits,
                         Done<base::Result<Uploaded>> done) {
    threads_.block([this, key = std::move(key), source = std::move(source), limits,
                    done = on_shard(std::move(done))]() mutable {
        base::Bytes object;
        auto built = build_object(source, limits, keys_, key, object);
        if (!built.ok()) return done(built.status());
        store_.put(key, std::move(object), Store::Put::always,
                   [built = std::move(built), done = std::move(done)](const auto& status) mutable {
                       if (status.ok()) done(std::move(built));
                       else done(base::unavailable(base::message(status)));
                   });
    });
}

void Bucket::put_manifest(const std::string& key, const Manifest& manifest,
                          Done<base::Status> done) {
    base::Bytes object = serialize(manifest);
    keys_.seal(object, {key});
    store_.put(key, std::move(object), Store::Put::always, on_shard(std::move(done)));
}

template <class T, class Parse>
void Bucket::get(const std::string& key, std::optional<io::object::Range> range, Parse parse,
                 Done<base::Result<T>> done) {
    auto open = [this, place = SealedPlace{key, range ? range->position : 0},
                 parse = std::move(parse)](base::Bytes bytes) -> base::Result<T> {
        const base::Status opened = keys_.open(bytes, place);
        base::Result<T> parsed = opened.ok() ? parse(std::move(bytes)) : opened;
        if (parsed.ok()) return parsed;
        return base::Status(parsed.status().code(),
                            "object " + place.key + ": " + base::message(parsed.status()));
    };
    store_.get(
        key, range,
        [this, open = std::move(open),
         done = on_shard(std::move(done))](base::Result<base::Bytes> bytes) mutable {
            if (!bytes.ok()) return done(bytes.status());
            threads_.block([open = std::move(open), bytes = *std::move(bytes),
                            done = std::move(done)]() mutable { done(open(std::move(bytes))); });
        });
}

void Bucket::get_block(const std::string& key, const BlockRef& ref,
                       Done<base::Result<BlockPtr>> done) {
    const auto parse = [key, end = ref.end](base::Bytes bytes) -> base::Result<BlockPtr> {
        ASSIGN_OR_RETURN(auto block, Block::parse(key, std::move(bytes)));
        if (block->end() != end) return base::data_loss("it does not end as its manifest says");
        return block;
    };
    get<BlockPtr>(key, io::object::Range{ref.position, ref.size}, parse, std::move(done));
}

void Bucket::get_manifest(const std::string& key, Done<base::Result<ManifestPtr>> done) {
    const auto parse = [](const base::Bytes& bytes) -> base::Result<ManifestPtr> {
        ASSIGN_OR_RETURN(auto manifest, parse_manifest(bytes));
        return std::make_shared<const Manifest>(std::move(manifest));
    };
    get<ManifestPtr>(key, std::nullopt, parse, std::move(done));
}

void Bucket::list(const std::string& folder, Done<base::Result<Keys>> done) {
    store_.list(folder, on_shard(std::move(done)));
}

void Bucket::remove(Keys keys, Done<base::Status> done) {
    if (keys.empty()) return on_shard(std::move(done))(base::ok());
    const std::string key = std::move(keys.back());
    keys.pop_back();
    store_.remove(
        key, on_shard<base::Status>([this, keys = std::move(keys),
                                     done = std::move(done)](const base::Status& status) mutable {
            if (status.ok()) remove(std::move(keys), std::move(done));
            else done(status);
        }));
}

}  // namespace tiering
