#include <cmath>
#include <map>

#include "bench/load/producer.h"
#include "moldau/client.h"

namespace bench {
namespace {

moldau::Codec codec_of(const std::string& name) {
    static const std::map<std::string, moldau::Codec> codecs{{"none", moldau::Codec::none},
                                                             {"gzip", moldau::Codec::gzip},
                                                             {"snappy", moldau::Codec::snappy},
                                                             {"lz4", moldau::Codec::lz4},
                                                             {"zstd", moldau::Codec::zstd}};
    const auto found = codecs.find(name);
    if (found == codecs.end()) fail("there is no compression " + name);
    return found->second;
}

class NativeProducer final : public Producer {
  public:
    NativeProducer(const Options& options, const Window& window)
        : Producer(options, window),
          client_(moldau::Cluster(options.brokers),
                  {.compression = codec_of(options.compression),
                   .linger = std::chrono::milliseconds(std::llround(options.linger_ms))}) {}

  private:
    /// Blocks until the client's buffer has space.
    bool try_send(std::string_view key, std::string_view value, Clock::time_point due) override {
        moldau::Message message{.value = value};
        if (key.data() != nullptr) message.key = key;
        try {
            client_.send(options_.topic, message, [this, due](const moldau::Delivery& delivery) {
                on_delivery(due, delivery.error == nullptr ? nullptr : delivery.error->what());
            });
        } catch (const moldau::Error& exception) {
            fail(exception.what());
        }
        return true;
    }
    void flush() override {
        try {
            client_.flush(std::chrono::minutes(1));
        } catch (const moldau::Error& exception) {
            fail(exception.what());
        }
    }

    moldau::Producer client_;
};

/// The end offset of each partition that has records.
std::map<int32_t, int64_t> ends_of(const moldau::Cluster& cluster, const std::string& topic) {
    moldau::Consumer consumer(cluster);
    consumer.assign(topic);
    // No record has a timestamp this late.
    consumer.seek(topic, std::chrono::system_clock::now() + std::chrono::hours(24 * 365));
    std::map<int32_t, int64_t> out;
    try {
        for (int32_t partition = 0;; ++partition)
            if (const int64_t end = consumer.position(topic, partition); end > 0)
                out[partition] = end;
    } catch (const moldau::Error&) {
        return out;  // there is no such partition
    }
}

Report read_all(const Options& options) {
    const moldau::Cluster cluster(options.brokers);
    std::map<int32_t, int64_t> unread = ends_of(cluster, options.topic);
    moldau::Consumer consumer(cluster);
    consumer.assign(options.topic);
    Report out;
    Clock::time_point begin = Clock::now();
    while (!unread.empty() && (options.most_records == 0 || out.records < options.most_records)) {
        moldau::Records records = consumer.poll();
        if (out.records == 0) begin = Clock::now();
        for ([[maybe_unused]] const moldau::Record& record : records) ++out.records;
        std::erase_if(unread, [&](const auto& one) {
            return consumer.position(options.topic, one.first) >= one.second;
        });
    }
    out.seconds = std::max(1e-9, std::chrono::duration<double>(Clock::now() - begin).count());
    out.moved = out.records;
    return out;
}

}  // namespace

std::unique_ptr<Producer> native_producer(const Options& options, const Window& window) {
    return std::make_unique<NativeProducer>(options, window);
}

Report native_consume(const Options& options) {
    try {
        return read_all(options);
    } catch (const moldau::Error& exception) {
        fail(exception.what());
    }
}

}  // namespace bench
