// A backup of format 1 as a broker has written it. Every later version must restore it.
#include <gmock/gmock.h>

#include "controller/decisions/recovery.h"
#include "services/backup/restored_image.h"
#include "services/backup/restored_log.h"
#include "services/backup/restored_tier.h"
#include "services/backup/verify.h"
#include "storage/store/memory_store.h"
#include "storage/tiering/names.h"
#include "storage/tiering/testing.h"

namespace backup {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

/// Backup 3, with chunks of 1 and 2. Its topic "events" starts at offset 1, within a batch, and
/// has: 0 "trimmed", 1 "kept", 2 "aborted", 3 its marker, 4 "committed", 5 its marker, 6 "open".
constexpr std::pair<const char*, const char*> kStoredBackup[] = {
    {"backups/data/0000000001-2b290ab026ae51e3.records.aes",
     "7GT8PcIs33Kadg58BEV0ZWfjIhte9sScyOtxCnUoC8rxxZAZm9ON3sRs6s45Eb2bKs6uNuodESh3jnVrAEkEEVgA"
     "kie6RTz6SgcB8YAgIHPncKQCIuhpPbQ+XT3iZ3Z6UUMRbrad7UcoIhm3cyrAomglLcEzBzyDty37zFTiUcbPV5Bw"
     "6kKao5++9dTEZYMQm6ZVfOy4JJ8wcqtmLf9CA6tEn8doipWBe7sOpfYBM8pa9WJaTiMn4+zvdWqBB0akm0LXwpA5"
     "eKEc/WIjYsbvhlzBJ645RzkUXReu/b4aSIcBO3NqJnBpKZV2LcFX8DwKfPFCRvmTkltR2N430IO3Wfkefva5kpEF"
     "wsJ7mb5HdbibLDQObTrBAQ=="},
    {"backups/data/0000000002-5ea98bdd3932b346.index.aes",
     "uj9EzC98E8nGN4ojq287XlUJ93oXRhmTG+bf4NFNdjyUQVpguqjH1/OriQI9vmyZNXlHn+Cw4J3J2Th6jtGph0K6"
     "6FS0y7T/gHz7sVFRryUljev6z/coNoZQTTikOIwY/XI7uV6YohpRcUIv8JApkDNl0L0KfPFCRvmTkgDuzpXHvglk"
     "gLctgwe6lGc9UJCPJj+YEIVOf5qRlt3XAQ=="},
    {"backups/data/0000000002-81c42f6bec64d231.records.aes",
     "PE+DinDabJvjrUHkYeublZZGL83un9iqiKDTHe01WDJiqDnXhB0fMIdvvxfHFOhJj7AKdXeYgzJeGbNTQWLWBpXe"
     "NlR+U7yjMOQNdCp3v9Et3okrOJyQZ5Zk6dVcN1roTkNfGTVR+fgStIxS96JJK2PKZKi5tApMfZf/MWjbNrUqLlc0"
     "1w+aiiLwKkcmDrcYNIaPF4/9g2l48IfpbAwn8HjS/4T6kFNARTkr5unRYabTjN5wYBoPPVca5EqUxi0KWXrHn7Nn"
     "EGjBzEebDjkapTRLB+g41LLPP/rdzjOSNTMjI4sKfPFCRvmTkitxJDA7YWNBqWL+hGuLNsoHgpxf3oaryHYCD016"
     "8ygkAQ=="},
    {"backups/data/0000000003-787123c0f1cb09a2.metadata.aes",
     "lQC/8hPG7evWHhbOIy+UCBBhlY84FpmI+DCQeW1MCyGArTfdqF91H6S9ZzIoo9zZWryiCvR21k4Omf6bRIoTxE7T"
     "1OT0SGuolIf7peayZ/qsnO2ppOnvalW36TNoMeHh3b37WgK84bxyY2d6ImjaOUky5abb1s9rKhkbZAbGA8Cqyz35"
     "PyxrDYRhLs9Yg61ee5jhXV7TpahCqEPXBkVJs5ekpFGqst86IwpLbV2YldMUr7pBaMk6gIbFEIOs6jtZkF7O5s2L"
     "244rS3Ymnxa0GnE9Gz0+iDsBN5Av1OZIlysv+69CNO9GBfmbnJVlekkRwd8QHoeDCxXFD6xhCQp2WrVp4LOMXwkK"
     "FX7CdSBC7mHunYfodR+top0lcvHRcIyKChKIV+0S0+Rq4jTAt2MT3vzegBNhJ2pVFeDRfLfJxOc3by70M0c4BEtP"
     "+7kywRpy9dnbUIjRCSiJA1wkEckOknZ1uiXZWw9QXPLpHz4E9oRhX2+R3lN9wpggGBs6dmyDDKqkYlQAxlrpioP1"
     "ncSdglC+6FeguGQ/mbYKC+9upQ0eZSZq7cHeoPwdAJtpylMvcHy6fYztSxIZcx/WYcz3GmVGN3eWPiycXzcQBIaf"
     "TvDPYBZPjhsTLriuKViG1hcLghN3q7uGSSDUHCImNoP5Mbsxm7wEJUNJUr+L5vJYY6/w4I2n6WQAwOfg2jwVLiR9"
     "9F+C80JT1BIaE3AzKA2AcNIt/CnoYePA6a2wRNkXWWYbEMYHrYoKDSIzQIBR05LkIpw5wFUCGuzP9NaIHkUP7Td9"
     "VJGfKsc212AjNam5CeVBkSpdRl4UdhNKzvGV7e6N+xYvbbWtk7GV17sUMqSu1xQWNM1ey1qK9IwQhFKG2/tIlWHo"
     "uoI7NkGDFW4zvqUtd/0EwqG8Dlpz8sBHufu+gHDa33v3vOBHM9t491M2sbEc6ormVzGF7zbanIjHm2K9nch6D9lL"
     "02JuXOxjG5gvK3pWE3Kq1XVNF9fR5lNsiDaSb9N6jzrC3puHleppsvkTL6EnYfEe6u9z2BuJgDIRfIwgog6s+Mi+"
     "TRob/B5oEsWMieGBW38TD8kxnaB2m7oi0AD0hO/Pdlh4DjawUNA9X3cgQrv3ROH9ZWDc3Oiv7FizS69N5KUlP9Hf"
     "14plJRL8gBUe7vKv4u+9qElCY0bpspxHgQp88UJG+ZOSGikEHU33EZhuBMsCOOzFX86A/ZxSQT557dfwXeQwuOAB"},
    {"backups/manifests/0000000003.aes",
     "ZCw+FJjl5M3AWYolyrHf+E+4iTKHjG+T3NC6MGcpJhRxpb3WtVIOs/XE94ly5ZhBDur+8/6TaPvMIV9MDsx7hX70"
     "7K267nvGH2jQbIR56mYpou6GMq1u5OYLyumxQrvYfxujtQNPLZxnkrXgT1FdpCk1KOn5umdl4ofr8MQRqaArqfAg"
     "IzvJLzx/CTYYM5Zf4IuLCFZNmfXV3+MprrHq8/luD+SmXHig9C6tyxhHBkzlD0fES2LgSiBuCnzxQkb5k5KHGsfB"
     "k7Y8enPRDqYcg+CElztmvg4Hg636UGdHun0WrwE="},
};

class StoredBackup : public ::testing::Test {
  protected:
    StoredBackup() {
        for (const auto& [key, base64] : kStoredBackup) {
            std::string text;
            EXPECT_TRUE(absl::Base64Unescape(base64, &text));
            const base::View bytes = base::as_bytes(text);
            store.objects[key] = {bytes.begin(), bytes.end()};
        }
        manifest = *read_manifest(objects, 3);
        events = read_index(objects, *find_topic(manifest, "events"))->partitions(0);
    }

    PartitionReader reader() { return {objects, events, ignore_bytes, nullptr, 0}; }
    static void ignore_bytes(uint64_t) {}
    std::vector<std::string> committed_values() {
        std::vector<std::string> values;
        const base::Status read = reader().read_committed([&](const kafka::Record& record) {
            values.emplace_back(base::as_text(*record.value));
            return base::ok();
        });
        EXPECT_EQ(read, base::ok());
        return values;
    }

    io::object::MemoryStore store;
    const tiering::KeyRing keys = tiering::testing::ring_of("a");
    Objects objects{store, keys, [](int, const base::Status& last) { return last; }};
    Manifest manifest;
    Partition events;
};

TEST_F(StoredBackup, HasItsCommittedRecords) {
    EXPECT_THAT(committed_values(), ElementsAre("kept", "committed"));
}

TEST_F(StoredBackup, OutcomesTakeThePlaceOfMarkers) {
    const std::string aborted_at_4 = "\x3a\x04\x08\x04\x10\x01",
                      committed_at_6 = "\x3a\x02\x08\x06";
    ASSERT_TRUE(events.MergeFromString(aborted_at_4 + committed_at_6));
    EXPECT_THAT(committed_values(), ElementsAre("kept", "open"));
}

TEST_F(StoredBackup, VerifyNamesEachObjectThatIsMissingOrDamaged) {
    EXPECT_THAT(verify(objects, manifest, 1, ignore_bytes)->problems, ElementsAre());
    const auto intact = store.objects;
    for (const auto& [key, bytes] : intact) {
        if (key == manifest_key(3)) continue;
        store.objects[key][bytes.size() / 2] ^= std::byte{1};
        EXPECT_THAT(verify(objects, manifest, 1, ignore_bytes)->problems,
                    ElementsAre(HasSubstr(key)));
        store.objects.erase(key);
        EXPECT_THAT(verify(objects, manifest, 1, ignore_bytes)->problems,
                    ElementsAre(HasSubstr(key)));
        store.objects = intact;
    }
}

TEST_F(StoredBackup, ItsMetadataIsRestoredOntoOtherBrokers) {
    const auto old = *read_image(objects, manifest);
    const Target target = Target::of("a", {{5}, {4}, {5}});
    EXPECT_EQ(target.cluster_id, Target::of("a", {{4}, {5}}).cluster_id);
    EXPECT_NE(target.cluster_id, Target::of("b", {{4}, {5}}).cluster_id);
    const auto image = *restored_image(*old, target);
    EXPECT_EQ(image->cluster_id(), target.cluster_id);
    EXPECT_EQ(image->topics().size(), 1U) << "without __transaction_state";
    EXPECT_EQ(image->topic("events")->id, old->topic("events")->id);
    EXPECT_EQ(image->next_producer_id(), old->next_producer_id() + controller::kRecoveryIdGap);
    EXPECT_EQ(image->cluster_configs().at("backup.retention.ms"), "0");
    const metadata::Partition& row = *image->topic("events")->partition(0);
    EXPECT_THAT(row.replicas, ElementsAre(base::BrokerId{4}));
    EXPECT_EQ(row.leader, metadata::kNoBroker);
    EXPECT_EQ(row.leader_epoch, controller::kRecoveryEpochGap);
}

TEST_F(StoredBackup, ItsLogIsRestoredWithTheOpenTransactionAborted) {
    const auto topic =
        (*restored_image(**read_image(objects, manifest), Target::of("a", {{0}})))->topic("events");
    io::MemoryDisk disk;
    storage::MemoryStore rows;
    const auto open = [&] {
        return *storage::Log::open({"/events", {topic->id, 0}, &disk, &rows}, {}, 0);
    };
    ASSERT_EQ(restore_log(reader(), *topic, 0, manifest.time_ms(), *open()), base::ok());
    const auto log = open();
    EXPECT_EQ(log->start(), 1);
    EXPECT_EQ(log->last_stable_offset(log->end()), 8);
    EXPECT_LT(log->last_epoch(), topic->partition(0)->leader_epoch);
    const auto aborted = *log->aborted(1, 8).run();
    ASSERT_EQ(aborted.size(), 2U);
    EXPECT_EQ(std::pair(aborted[0].first, aborted[1].first), std::pair(int64_t{2}, int64_t{6}));
}

TEST_F(StoredBackup, ItsTierIsRestoredInPagesWithTheAbortedTransactions) {
    events.set_local_start(6);
    tiering::testing::TieredPartition tiered;
    tiered.broker.keys = keys;
    Objects target(tiered.store, keys, nullptr);
    const tiering::Limits limits{.block_bytes = 64, .blocks_per_object = 1, .entries_per_page = 2};
    tiered.tier = *restore_tier(reader(), tiering::testing::kPartition,
                                {target, 7, [] { return 1; }, 0, limits, 0});
    tiered.log.end = 6;
    EXPECT_EQ(std::pair(tiered.tier.start, tiered.tier.end), std::pair(int64_t{1}, int64_t{6}));
    EXPECT_EQ(tiered.keys(".page").size(), 1U);
    for (base::Offset offset = 1; offset < 6; ++offset)
        EXPECT_EQ(tiered.read(offset)->next, offset + 1);
    ASSERT_TRUE(tiered.read(2).ok());
    EXPECT_THAT(*(*tiered.reader.block_at(tiered.view(), 2))->aborted(2, 3).run(),
                ElementsAre(::testing::Field(&storage::AbortedTransaction::marker, 3)));
}

}  // namespace
}  // namespace backup
