#include "storage/tiering/bucket.h"

#include <utility>

#include "spdlog/fmt/fmt.h"
#include "storage/tiering/source_block.h"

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
Bucket::Done<base::Result<base::Bytes>> Bucket::parsed(SealedPlace place, Parse parse,
                                                       Done<base::Result<T>> done) {
    auto open = [this, place = std::move(place),
                 parse = std::move(parse)](base::Bytes bytes) -> base::Result<T> {
        const base::Status opened = keys_.open(bytes, place);
        base::Result<T> result = opened.ok() ? parse(std::move(bytes)) : opened;
        if (result.ok()) return result;
        return base::Status(result.status().code(),
                            "object " + place.key + ": " + base::message(result.status()));
    };
    return [this, open = std::move(open),
            done = on_shard(std::move(done))](base::Result<base::Bytes> bytes) mutable {
        if (!bytes.ok()) return done(bytes.status());
        threads_.block([open = std::move(open), bytes = *std::move(bytes),
                        done = std::move(done)]() mutable { done(open(std::move(bytes))); });
    };
}

void Bucket::get_block(const std::string& key, const BlockRef& ref,
                       Done<base::Result<BlockPtr>> done) {
    if (ref.source) return get_source_block(key, ref, std::move(done));
    const auto parse = [key, end = ref.end](base::Bytes bytes) -> base::Result<BlockPtr> {
        ASSIGN_OR_RETURN(auto block, Block::parse(key, std::move(bytes)));
        if (block->end() != end) return base::data_loss("it does not end as its manifest says");
        return block;
    };
    store_.get(key, io::object::Range{ref.position, ref.size},
               parsed<BlockPtr>({key, ref.position}, parse, std::move(done)));
}

void Bucket::get_source_block(const std::string& key, const BlockRef& ref,
                              Done<base::Result<BlockPtr>> done) {
    const auto parse = [key, source = ref.source.value_or(Source{}),
                        end = ref.end](const base::Bytes& chunk) {
        return source_block(key, chunk, source, end);
    };
    auto fill_gap = [this, parse, first = ref.source.value_or(Source{}).first, last = ref.end - 1,
                     done = std::move(done)](base::Result<BlockPtr> block) mutable {
        if (!absl::IsNotFound(block.status()) && !absl::IsDataLoss(block.status()))
            return done(std::move(block));
        if (accepts_gaps_) return done(parse({}));
        done(base::Status(
            block.status().code(),
            fmt::format("the backup lacks offsets {} to {}: {}; put that object back, or give them "
                        "up with: moldau broker alter --all --set restore.accept.gaps=true",
                        first, last, base::message(block.status()))));
    };
    get_source_(key, {0, ref.size}, parsed<BlockPtr>({key}, parse, std::move(fill_gap)));
}

void Bucket::get_manifest(const std::string& key, Done<base::Result<ManifestPtr>> done) {
    const auto parse = [](const base::Bytes& bytes) -> base::Result<ManifestPtr> {
        ASSIGN_OR_RETURN(auto manifest, parse_manifest(bytes));
        return std::make_shared<const Manifest>(std::move(manifest));
    };
    store_.get(key, std::nullopt, parsed<ManifestPtr>({key}, parse, std::move(done)));
}

void Bucket::list(const std::string& folder, Done<base::Result<Keys>> done) {
    store_.list(folder, on_shard(std::move(done)));
}

void Bucket::remove(Keys keys, Done<base::Status> done) {
    store_.remove_all(std::move(keys), on_shard(std::move(done)));
}

}  // namespace tiering
