#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "broker/metrics/observed.h"
#include "common/base/histogram.h"

namespace prometheus {
struct MetricFamily;
}

namespace broker::metrics {

enum class Kind : uint8_t { counter, gauge, histogram, summary };

class Samples;

/// One metric, declared once: what is told, how, and what docs/metrics.md says of it.
/// Its texts are literals: making a string for each takes long to compile.
struct Metric {
    std::string_view name;
    Kind kind = Kind::gauge;
    std::string_view unit;
    std::vector<std::string_view> labels;
    std::string_view help;  // a sentence
    void (*tell)(const Scrape&, Samples&) = nullptr;
};

struct Section {
    std::string_view title;
    std::vector<Metric> metrics;
};
const std::vector<Section>& table();

// Its parts.
Section of_partitions();
Section of_logs();
Section of_bucket();
Section of_backups();
Section of_clients();
Section of_security();
Section of_certificates();
Section of_groups();
Section of_share_groups();
Section of_transactions();
Section of_registry();
Section of_links();
Section of_controllers();
Section of_balancer();
Section of_process();

/// In seconds: the `unit` of histograms that count microseconds.
inline constexpr double kMicrosecond = 1e-6;

/// Where a metric puts its values. Values of labels come in the order of the table; those at the
/// end may be left out.
class Samples {
  public:
    using Labels = std::vector<std::string>;
    Samples(const Metric& metric, prometheus::MetricFamily& to) : metric_(metric), to_(to) {}

    template <class Number>
    requires std::is_arithmetic_v<Number>
    void add(Number value, const Labels& labels = {}) {
        add_number(static_cast<double>(value), labels);
    }
    /// `unit`: seconds that the histogram's numbers stand for.
    void add(const base::Histogram&, double unit, const Labels& labels = {});
    /// Count and sum of all of them, and the quantiles of the recent ones.
    void add(const base::Histogram& all, const base::Histogram& recent, double unit,
             const Labels& labels);

  private:
    void add_number(double value, const Labels&);

    const Metric& metric_;
    prometheus::MetricFamily& to_;
};

/// All metrics in Prometheus' text format.
std::string text_of(const Scrape&);
/// docs/metrics.md.
std::string metrics_markdown();

}  // namespace broker::metrics
