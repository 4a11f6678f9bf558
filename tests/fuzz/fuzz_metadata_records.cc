// A serialized entry of the metadata log is either rejected, or yields an image that survives a
// round trip through a snapshot. A rejected record changes nothing.
#include <vector>

#include "common/base/check.h"
#include "common/metadata/delta.h"
#include "common/metadata/records.h"
#include "common/metadata/snapshot.h"

using namespace metadata;

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    v1::Entry entry;
    if (!entry.ParseFromArray(data, static_cast<int>(size))) return 0;
    Delta delta{Image::empty()};
    for (const auto& record : entry.records()) {
        auto before = hash(*delta.apply());
        const bool taken = delta.replay(record).ok();
        CHECK(taken || hash(*delta.apply()) == before) << record.DebugString();
    }
    auto image = delta.apply();
    std::vector<v1::Record> records;
    for_each_record(*image, [&](const v1::Record& r) { records.push_back(r); });
    auto again = image_of(records, image->position());
    CHECK(again.ok()) << again.status();
    CHECK(hash(**again) == hash(*image));
    CHECK((*again)->partition_count() == image->partition_count());
    return 0;
}
