// Tests metric series, filters and the three output formats, without an agent.
#include "agent/metrics/formats.hpp"

#include <gtest/gtest.h>

#include "agent/config/telemetry.hpp"
#include "agent/metrics/series_by_labels.hpp"
#include "agent/metrics/task_labels.hpp"
#include "engine/schema/job.pb.h"

namespace drover::agent::metrics {
namespace {

constexpr Duration ten_seconds = std::chrono::seconds{10};
constexpr Intervals tens{ten_seconds};

Report report_of(const Series& series, Instant now) {
    Report report;
    series.report(now, ten_seconds, report);
    return report;
}

TEST(Series, shows_the_last_finished_interval_and_keeps_its_total) {
    Series timer{"t", Series::Kind::timer, tens};
    timer.add(tens.start_of(4), 1);
    timer.add(tens.start_of(4), 3);
    timer.add(tens.start_of(5), 8);
    const Report report = report_of(timer, tens.start_of(5) + Duration{1});
    EXPECT_EQ(json_text(report, WallTime{1'000'000'000}, ten_seconds, false),
              R"({"Counters":[],"Gauges":[],"Points":[],"Samples":[{"Count":2,"Max":3,"Mean":2,)"
              R"("Min":1,"Rate":0.4,"Stddev":1.4142135623730951,"Sum":4,"Labels":{},)"
              R"("Name":"nomad.t"}],"Timestamp":"1970-01-01 00:00:01 +0000 UTC"})");
    EXPECT_EQ(report.recorded.at(0).recent, std::vector{8.0});
    const Recorded later = report_of(timer, tens.start_of(7)).recorded.at(0);
    EXPECT_EQ(later.interval.count, 0U);
    EXPECT_EQ(later.total.sum, 12);
}

TEST(SeriesByLabels, lose_no_value_when_there_are_too_many_and_forget_old_labels) {
    const Instant start = tens.start_of(1);
    SeriesByLabels family{{"c"}, Series::Kind::counter, tens, 1};
    for (std::size_t i = 0; i < SeriesByLabels::label_sets_max + 7; ++i)
        family.add(start, {{"job", std::to_string(i)}, {"type", "batch"}}, {1.0});
    Report full;
    family.report(start, ten_seconds, full);
    ASSERT_EQ(full.recorded.size(), SeriesByLabels::label_sets_max + 1);
    EXPECT_EQ(*full.recorded.front().labels, (Labels{{"job", ""}, {"type", "batch"}}));
    EXPECT_EQ(full.recorded.front().total.sum, 7);
    const Instant later = start + SeriesByLabels::forgotten_after + ten_seconds;
    family.add(later, {{"job", "new"}, {"type", "batch"}}, {1.0});
    Report fresh;
    family.report(later, ten_seconds, fresh);
    ASSERT_EQ(fresh.recorded.size(), 1U);
    EXPECT_EQ(fresh.recorded.front().labels->front().second, "new");
}

TEST(TaskLabels, from_meta_have_valid_names_and_replace_no_other) {
    schema::Job job;
    job.set_parent_id("p");
    job.set_id("p/dispatch-1");
    for (const char* key : {"1st", "__name__", "a b", "a.b", "host", "parent_id", "x\"} 1\n"}) {
        auto& pair = *job.add_meta();
        pair.set_key(key);
        pair.set_value("v");
    }
    auto& large = *job.add_meta();
    large.set_key("large");
    large.set_value(std::string(1000, 'v'));
    Labels labels;
    add_parent_labels(job, labels);
    add_meta_labels(job, "g", "t", Telemetry{}, labels);
    EXPECT_EQ(labels, (Labels{{"parent_id", "p"},
                              {"dispatch_id", "1"},
                              {"_1st", "v"},
                              {"a_b", "v"},
                              {"x___1_", "v"}}));
}

TEST(Formats, job_names_are_escaped) {
    const Report report{{{"a.b", 1.5, std::make_shared<const Labels>(Labels{{"job", "x\"\n:|y"}})}},
                        {}};
    EXPECT_EQ(prometheus_text(report),
              "# HELP nomad_a_b nomad_a_b\n# TYPE nomad_a_b gauge\n"
              "nomad_a_b{job=\"x\\\"\\n:|y\"} 1.5\n");
    EXPECT_EQ(StatsdLines(false, {}).datagrams(report).at(0), "nomad.a.b.x\"___y:1.5|g\n");
    EXPECT_EQ(StatsdLines(true, {"env:a"}).datagrams(report).at(0),
              "nomad.a.b:1.5|g|#env:a,job:x\"___y\n");
}

TEST(Formats, statsd_gets_each_value_once_and_the_rate_of_those_that_were_kept) {
    const Instant now = tens.start_of(1);
    StatsdLines lines{false, {}};
    Series timer{"t", Series::Kind::timer, tens};
    timer.add(now, 7);
    EXPECT_EQ(lines.datagrams(report_of(timer, now)).at(0), "nomad.t:7|ms\n");
    EXPECT_TRUE(lines.datagrams(report_of(timer, now)).empty());
    for (std::size_t i = 0; i < 2 * Series::recent_max; ++i) timer.add(now, 2);
    const auto datagrams = lines.datagrams(report_of(timer, now));
    EXPECT_TRUE(datagrams.at(1).starts_with("nomad.t:2|ms|@0.5\n"));
    for (const std::string& one : datagrams) EXPECT_LE(one.size(), StatsdLines::datagram_bytes);
}

TEST(Telemetry, the_longest_prefix_decides_and_mistakes_are_named) {
    Config config;
    ASSERT_TRUE(merge_text(config, "a.hcl", R"(telemetry {
        prefix_filter    = ["+nomad.raft.apply", "-nomad.raft", "-nomad.x", "+nomad.x"]
        statsite_address = "a:1"
    })"));
    const Telemetry told = telemetry_of(config);
    EXPECT_TRUE(told.allows("nomad.raft.apply") && told.allows("nomad.client"));
    EXPECT_FALSE(told.allows("nomad.raft.peers") || told.allows("nomad.x"));
    EXPECT_TRUE(config.warnings.at(0).contains("telemetry.statsite_address"));
    for (const std::string wrong :
         {R"(prefix_filter = ["nomad"])", R"(collection_interval = "0s")"}) {
        const auto merged = merge_text(config, "b.hcl", "telemetry { " + wrong + " }");
        ASSERT_FALSE(merged) << wrong;
        EXPECT_TRUE(merged.error().message.contains("telemetry." + wrong.substr(0, 8)));
    }
}

TEST(Telemetry, an_address_that_cannot_be_used_is_warned_about_and_stops_no_agent) {
    Config config;
    ASSERT_TRUE(merge_text(config, "a.hcl", R"(telemetry {
        statsd_address  = "host"
        datadog_address = "unix:///run/dsd.socket"
    })"));
    ASSERT_EQ(config.warnings.size(), 1U);
    EXPECT_TRUE(config.warnings[0].starts_with("telemetry.statsd_address \"host\""));
    EXPECT_EQ(telemetry_of(config).statsd_address, "");
    EXPECT_EQ(telemetry_of(config).datadog_address, "unix:///run/dsd.socket");
}

}  // namespace
}  // namespace drover::agent::metrics
