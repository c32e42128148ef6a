// Serializes metrics for each output format. See formats.hpp.
#include "agent/metrics/formats.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cmath>

#include "engine/schema/json/json_text.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent::metrics {
namespace {

using schema::JsonValue;

const Labels& labels_in(const LabelsPtr& labels) {
    static const Labels none;
    return labels ? *labels : none;
}

// Formats a number without an exponent, which some statsd servers cannot parse.
std::string decimal_text(double value) {
    std::array<char, 400> text{};
    const auto written =
        std::to_chars(text.data(), text.data() + text.size(), value, std::chars_format::fixed);
    return {text.data(), written.ptr};
}

template <class Metric>
std::vector<const Metric*> sorted_by_name(const std::vector<Metric>& metrics) {
    std::vector<const Metric*> sorted;
    for (const Metric& one : metrics) sorted.push_back(&one);
    std::ranges::stable_sort(sorted, {}, &Metric::name);
    return sorted;
}

// ---- JSON

// Each element is serialized separately, because a JSON tree of all job summaries would be large.
void append_element(std::string& list, JsonValue::Object members, const std::string& name,
                    const LabelsPtr& labels) {
    JsonValue::Object named;
    for (const auto& [key, value] : labels_in(labels)) named.emplace_back(key, value);
    members.emplace_back("Labels", std::move(named));
    members.emplace_back("Name", "nomad." + name);
    if (!list.empty()) list += ',';
    list += schema::print_json(std::move(members));
}

// Formats a time as Go does: "2026-01-31 12:00:00 +0000 UTC".
std::string timestamp_text(WallTime time) {
    std::string text = schema::rfc3339_text(time.value()).substr(0, 19);
    text[10] = ' ';
    return text + " +0000 UTC";
}

// ---- Prometheus

std::string prometheus_name(const std::string& name) {
    std::string text = "nomad_" + name;
    std::ranges::replace_if(text, [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
    return text;
}

void append_line(std::string& text, const std::string& name, const Labels& labels,
                 const std::string& value) {
    text += name;
    char before = '{';
    for (const auto& [key, label_value] : labels) {
        text.append(1, std::exchange(before, ',')).append(key).append("=\"");
        for (const char c : schema::as_utf8(label_value)) {
            if (c == '\\' || c == '"' || c == '\n') text += '\\';
            text += c == '\n' ? 'n' : c;
        }
        text += '"';
    }
    text.append(labels.empty() ? " " : "} ").append(value).append("\n");
}

void append_summary(std::string& text, const std::string& name, const Recorded& timer) {
    std::vector<double> values = timer.recent;
    std::ranges::sort(values);
    for (const double quantile : {0.5, 0.9, 0.99}) {
        Labels labels = labels_in(timer.labels);
        labels.emplace_back("quantile", decimal_text(quantile));
        const auto rank =
            static_cast<std::size_t>(std::ceil(quantile * static_cast<double>(values.size())));
        append_line(text, name, labels, rank == 0 ? "NaN" : decimal_text(values[rank - 1]));
    }
    append_line(text, name + "_sum", labels_in(timer.labels), decimal_text(timer.total.sum));
    append_line(text, name + "_count", labels_in(timer.labels), std::to_string(timer.total.count));
}

// ---- statsd

// Replaces the characters that would end a name, a tag or a line. Users can put them into job
// names.
std::string statsd_word(std::string text) {
    std::ranges::replace_if(
        text,
        [](unsigned char c) {
            return c <= ' ' || c == ':' || c == '|' || c == ',' || c == '@' || c == '#';
        },
        '_');
    return text;
}

}  // namespace

std::string json_text(const Report& report, WallTime start, Duration length, bool pretty) {
    std::string gauges;
    std::string counters;
    std::string samples;
    for (const Gauge* const one : sorted_by_name(report.gauges))
        append_element(gauges, {{"Value", one->value}}, one->name, one->labels);
    for (const Recorded* const one : sorted_by_name(report.recorded)) {
        const Figures& figures = one->interval;
        if (figures.count == 0) continue;
        append_element(one->is_timer ? samples : counters,
                       {{"Count", figures.count},
                        {"Max", figures.max},
                        {"Mean", figures.mean()},
                        {"Min", figures.min},
                        {"Rate", figures.sum / std::chrono::duration<double>{length}.count()},
                        {"Stddev", figures.deviation()},
                        {"Sum", figures.sum}},
                       one->name, one->labels);
    }
    std::string text = "{\"Counters\":[" + counters + "],\"Gauges\":[" + gauges +
                       "],\"Points\":[],\"Samples\":[" + samples + "],\"Timestamp\":\"" +
                       timestamp_text(start) + "\"}";
    if (!pretty) return text;
    const auto tree = schema::parse_json(text);
    return tree ? schema::print_json(*tree, true) : text;
}

std::string prometheus_text(const Report& report) {
    std::string text;
    std::string family;
    const auto begin_family = [&](const std::string& name, const char* type) {
        if (std::exchange(family, prometheus_name(name)) == prometheus_name(name)) return;
        text += "# HELP " + family + " " + family + "\n# TYPE " + family + " " + type + "\n";
    };
    for (const Gauge* const one : sorted_by_name(report.gauges)) {
        begin_family(one->name, "gauge");
        append_line(text, family, labels_in(one->labels), decimal_text(one->value));
    }
    for (const Recorded* const one : sorted_by_name(report.recorded)) {
        begin_family(one->name, one->is_timer ? "summary" : "counter");
        if (one->is_timer) {
            append_summary(text, family, *one);
        } else {
            append_line(text, family, labels_in(one->labels), decimal_text(one->total.sum));
        }
    }
    return text;
}

// Returns the text before a line's value and the text after its type.
std::pair<std::string, std::string> StatsdLines::ends_of(const std::string& name,
                                                         const LabelsPtr& labels) const {
    std::string head = statsd_word("nomad." + name);
    std::string tail;
    const auto add_tag = [&tail](const std::string& tag) {
        tail.append(tail.empty() ? "|#" : ",").append(tag);
    };
    for (const std::string& tag : tags_) add_tag(tag);
    for (const auto& [key, value] : labels_in(labels)) {
        if (has_tags_) add_tag(key + ":" + statsd_word(value));
        if (!has_tags_) head += "." + statsd_word(value);
    }
    return {head + ":", tail};
}

std::vector<std::string> StatsdLines::datagrams(const Report& report) {
    std::vector<std::string> all;
    const auto add = [&all](const auto& ends, double value, const std::string& type) {
        const std::string line = ends.first + decimal_text(value) + type + ends.second + "\n";
        if (all.empty() || all.back().size() + line.size() > datagram_bytes) all.emplace_back();
        all.back() += line;
    };
    for (const Gauge& one : report.gauges) {
        const auto ends = ends_of(one.name, one.labels);
        // Plain statsd treats a signed value as a delta, so the gauge is first reset to 0.
        if (one.value < 0 && !has_tags_) add(ends, 0, "|g");
        add(ends, one.value, "|g");
    }
    std::map<std::string, Figures> sent;
    for (const Recorded& one : report.recorded) {
        const auto ends = ends_of(one.name, one.labels);
        const std::string key = ends.first + ends.second;
        const Figures before = sent_[key];
        sent[key] = one.total;
        if (one.total.count <= before.count) continue;
        if (!one.is_timer) add(ends, one.total.sum - before.sum, "|c");
        const std::size_t fresh = one.total.count - before.count;
        const std::size_t kept = std::min(fresh, one.recent.size());
        const double rate = static_cast<double>(kept) / static_cast<double>(fresh);
        for (std::size_t i = one.recent.size() - kept; i < one.recent.size(); ++i)
            add(ends, one.recent[i], kept == fresh ? "|ms" : "|ms|@" + decimal_text(rate));
    }
    sent_ = std::move(sent);
    return all;
}

}  // namespace drover::agent::metrics
