#include "broker/metrics/table.h"

#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

#include <cmath>
#include <sstream>

#include "common/base/check.h"

namespace broker::metrics {

namespace {

using prometheus::ClientMetric;
using prometheus::MetricType;

/// What histograms tell of, in seconds: each power of two between.
constexpr double least_bound = 0.0001, most_bound = 40;

constexpr double quantiles[] = {0.5, 0.95, 0.99, 0.999};

MetricType type_of(Kind kind) {
    switch (kind) {
        case Kind::counter:
            return MetricType::Counter;
        case Kind::gauge:
            return MetricType::Gauge;
        case Kind::histogram:
            return MetricType::Histogram;
        case Kind::summary:
            return MetricType::Summary;
    }
    return MetricType::Untyped;
}

ClientMetric labelled(const Metric& metric, const Samples::Labels& values) {
    CHECK(values.size() <= metric.labels.size()) << metric.name;
    ClientMetric out;
    for (size_t i = 0; i < values.size(); ++i)
        out.label.push_back({std::string(metric.labels[i]), values[i]});
    return out;
}

}  // namespace

const std::vector<Section>& table() {
    static const std::vector<Section> all{
        of_partitions(), of_logs(),         of_bucket(),      of_backups(),      of_clients(),
        of_security(),   of_certificates(), of_groups(),      of_share_groups(), of_transactions(),
        of_registry(),   of_links(),        of_controllers(), of_balancer(),     of_process()};
    return all;
}

void Samples::add_number(double value, const Labels& labels) {
    auto one = labelled(metric_, labels);
    one.counter.value = one.gauge.value = value;
    to_.metric.push_back(std::move(one));
}

void Samples::add(const base::Histogram& all, double unit, const Labels& labels) {
    auto one = labelled(metric_, labels);
    one.histogram.sample_count = all.count();
    one.histogram.sample_sum = static_cast<double>(all.sum()) * unit;
    for (uint32_t exponent = 0; std::ldexp(unit, static_cast<int>(exponent)) < most_bound;
         ++exponent) {
        const double bound = std::ldexp(unit, static_cast<int>(exponent));
        if (bound >= least_bound)
            one.histogram.bucket.push_back({all.below_power(exponent), bound});
    }
    to_.metric.push_back(std::move(one));
}

void Samples::add(const base::Histogram& all, const base::Histogram& recent, double unit,
                  const Labels& labels) {
    auto one = labelled(metric_, labels);
    one.summary.sample_count = all.count();
    one.summary.sample_sum = static_cast<double>(all.sum()) * unit;
    for (const double quantile : quantiles)
        one.summary.quantile.push_back(
            {quantile, static_cast<double>(recent.percentile(100 * quantile)) * unit});
    to_.metric.push_back(std::move(one));
}

std::string text_of(const Scrape& scrape) {
    std::vector<prometheus::MetricFamily> families;
    for (const auto& section : table()) {
        for (const auto& metric : section.metrics) {
            prometheus::MetricFamily family;
            family.name = metric.name;
            family.help = metric.help;
            family.type = type_of(metric.kind);
            Samples samples(metric, family);
            metric.tell(scrape, samples);
            if (!family.metric.empty()) families.push_back(std::move(family));
        }
    }
    std::ostringstream out;
    prometheus::TextSerializer().Serialize(out, families);
    return out.str();
}

}  // namespace broker::metrics
