// Sends malformed and extreme values to every HTTP route of a real cluster. See README.md.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <functional>
#include <iostream>

#include "engine/base/prng.hpp"
#include "engine/base/text.hpp"
#include "tests/e2e/awkward/fields.hpp"
#include "tests/e2e/awkward/routes.hpp"
#include "tests/e2e/awkward/subject.hpp"
#include "tests/e2e/awkward/values.hpp"
#include "tests/e2e/harness/texts.hpp"
#include "tests/long_form.hpp"

namespace drover::agent::awkward {
namespace {

using namespace std::chrono_literals;

const std::uint64_t default_share = quick_or_long(160U, 40U);
// Each timeout fails the test, but the run continues up to this limit to find more.
constexpr std::size_t timeouts_max = 4;
constexpr std::size_t long_list = 3000, long_list_bytes_max = std::size_t{4} << 20;
constexpr std::array headers{"X-Nomad-Token", "Authorization",   "Origin",
                             "Referer",       "User-Agent",      "Host",
                             "Content-Type",  "Accept-Encoding", "Content-Encoding"};

std::string setting(const char* name, const std::string& usual) {
    const char* const value = std::getenv(name);
    return value != nullptr ? value : usual;
}

void set_parameter(RawRequest& request, const std::string& name, const std::string& value) {
    std::erase_if(request.query, [&](const auto& one) { return one.first == name; });
    request.query.emplace_back(name, value);
}

// A task's file name may contain any bytes, so the `path` of a file route need not be UTF-8.
bool has_invalid_target(const RawRequest& request) {
    const bool names_file = request.segments.size() > 2 && request.segments[2] == "fs";
    const auto is_valid = [names_file](const auto& parameter) {
        return (names_file && parameter.first == "path") ||
               (is_utf8(parameter.first) && is_utf8(parameter.second));
    };
    return !std::ranges::all_of(request.segments, is_utf8) ||
           !std::ranges::all_of(request.query, is_valid);
}

class RouteFuzzer {
public:
    RouteFuzzer(TargetCluster& subject, std::uint64_t seed, std::uint64_t share)
        : target_{subject}, prng_{seed}, share_{share} {}

    void visit(const Sample& sample) {
        sample_ = &sample;
        const RawResponse answer = send("the good request", valid_request());
        if (sample.status != 0) {
            EXPECT_EQ(answer.status, sample.status) << sample.route() << ": " << answer.body;
        }
        if (sample.method != "GET") target_.prepare();
        vary_path();
        vary_parameters();
        vary_headers();
        vary_body();
        if (sample.method == "GET") return;
        // Send the valid request to every agent again, to undo any bad setting that was accepted.
        for (const cluster::Machine* to : target_.cluster.machines())
            (void)target_.send(*to, valid_request());
        target_.prepare();
    }

    std::size_t requests{}, accepted{}, parameters{}, fields{};

private:
    using Change = std::function<void(RawRequest&, const std::string&)>;

    RawRequest valid_request() {
        // expand the body first: it advances <slot>
        const std::string body = target_.expand(sample_->body);
        RawRequest request = RawRequest::of(sample_->method, target_.expand(sample_->target));
        request.body = body;
        request.query.emplace_back("wait", "5ms");  // bounds a blocking query with an extreme index
        return request;
    }

    RawResponse send(const std::string& what, const RawRequest& request) {
        const std::vector<cluster::Machine*> agents = target_.cluster.machines();
        const cluster::Machine& to = *agents[prng_.below(agents.size())];
        const std::string report = sample_->route() + " at " + to.name() + ", " + what;
        const RawResponse answer = target_.send(to, request, sample_->may_wait ? 20ms : 60'000ms);
        ++requests;
        if (answer.status == 200 && request.method != "GET") follow_up(answer);
        if (const std::string lost = target_.exited_agent(); !lost.empty())
            throw std::runtime_error{lost + " has ended, at or shortly before " + report};
        if (answer.timed_out && sample_->may_wait) return answer;
        if (answer.timed_out && ++timeouts_ > timeouts_max)
            throw std::runtime_error{"too many requests timed out, the last was " + report};
        EXPECT_NE(answer.status, 0U) << "no answer to " << report;
        EXPECT_FALSE(answer.head.contains("\nX-Injected")) << report;
        if (has_invalid_target(request)) {
            EXPECT_EQ(answer.status, 400U) << report;
        }
        return answer;
    }

    // Waits for the evaluation, so that the scheduler sees each accepted job before the next
    // version replaces it.
    void follow_up(const RawResponse& answer) {
        ++accepted;
        const auto json = schema::parse_json(answer.body);
        const std::string evaluation = json ? cluster::text(*json, {"EvalID"}) : "";
        if (!evaluation.empty()) target_.wait_for_evaluation(evaluation);
    }

    void vary(const std::string& location, const std::vector<Value>& values, bool is_known_risk,
              const Change& change) {
        for (const Value& value : values) {
            if (prng_.below(share_) != 0 && !(is_known_risk && value.is_always_sent)) continue;
            RawRequest request = valid_request();
            change(request, value.bytes);
            (void)send(location + ": " + value.name, request);
        }
    }

    void vary_text(const std::string& location, bool is_known_risk, const Change& change) {
        vary(location, texts(), is_known_risk, change);
        vary(location, numbers(), false, change);
    }

    void vary_path() {
        const std::vector<std::string> pattern = RawRequest::of("", sample_->pattern).segments;
        for (std::size_t i = 0; i < pattern.size(); ++i) {
            if (!pattern[i].starts_with(':')) continue;
            vary_text("segment " + pattern[i], true,
                      [i](RawRequest& to, const std::string& value) { to.segments.at(i) = value; });
        }
    }

    // Returns whether the route reads the parameter. A successful response warns about each ignored
    // parameter. An error response has no warnings, so there a parameter counts as read if it
    // changes the response.
    bool reads(const std::string& name) {
        RawRequest request = valid_request();
        set_parameter(request, name, "1");
        set_parameter(request, "unread", "1");
        const RawResponse answer = send("parameter " + name, request);
        const auto warns_of = [&](const std::string& one) {
            return answer.head.contains("parameter " + one + " has no effect");
        };
        if (warns_of("unread")) return !warns_of(name);
        const RawResponse plain = send("the good request", valid_request());
        return plain.status != answer.status || plain.body != answer.body;
    }

    void vary_parameters() {
        static const std::set<std::string> names = all_parameters();
        for (const std::string& name : names) {
            if (prng_.below(share_) != 0 || !reads(name)) continue;
            ++parameters;
            vary_text("parameter " + name, true, [&](RawRequest& to, const std::string& value) {
                set_parameter(to, name, value);
            });
        }
        vary("a parameter's name", texts(), false,
             [](RawRequest& to, const std::string& value) { set_parameter(to, value, "1"); });
    }

    void vary_headers() {
        for (const char* name : headers) {
            vary(std::string{"header "} + name, texts(), false,
                 [name](RawRequest& to, const std::string& value) {
                     to.headers.emplace_back(name, value);
                 });
        }
    }

    void vary_body() {
        if (sample_->method == "GET") return;
        vary("the body", texts(), false,
             [](RawRequest& to, const std::string& value) { to.body = value; });
        const auto body = schema::parse_json(target_.expand(sample_->body));
        if (!body) return;
        for (const auto& [path, kind] : fields_of(*body, sample_->type)) {
            ++fields;
            vary_field(path, kind, schema::print_json(value_at(*body, path)));
        }
    }

    void vary_field(const Path& path, Kind kind, const std::string& present) {
        std::string location = "field ";
        for (const std::string& step : path) location += "." + step;
        const auto put = [&](const std::function<std::string(const std::string&)>& json_of) {
            return [&path, json_of](RawRequest& to, const std::string& value) {
                to.body = with_field(schema::parse_json(to.body).value(), path, json_of(value));
            };
        };
        const Change as_it_is = put([](const std::string& value) { return value; });
        vary(location, shapes(), false, as_it_is);
        if (kind == Kind::number) vary(location, numbers(), true, as_it_is);
        if (kind == Kind::text) vary(location, texts(), false, put(json_string));
        if (kind == Kind::map) {
            vary(location + ", its key", texts(), false,
                 put([](const std::string& key) { return "{" + json_string(key) + ":\"a\"}"; }));
        }
        if (kind != Kind::list) return;
        const std::string some =
            present.size() > 4 ? present.substr(1, present.size() - 2) : "\"a\"";
        const std::size_t times = std::min(long_list, long_list_bytes_max / some.size());
        vary(location, {{"a long list", "[" + cluster::repeated(some + ",", times) + some + "]"}},
             false, as_it_is);
    }

    TargetCluster& target_;
    Prng prng_;
    std::uint64_t share_;
    std::size_t timeouts_{};
    const Sample* sample_{};
};

TEST(AwkwardValues, crash_no_agent_and_corrupt_no_data) {
    if (const auto why = hosts::Site::refusal(); !why.empty()) GTEST_SKIP() << why;
    const std::uint64_t seed = std::stoull(setting("DROVER_AWKWARD_SEED", "1"));
    const std::uint64_t share =
        std::stoull(setting("DROVER_AWKWARD_SHARE", std::to_string(default_share)));
    const std::string route_filter = setting("DROVER_AWKWARD_ROUTE", "");
    TargetCluster subject;
    RouteFuzzer fuzzer{subject, seed, share};
    std::size_t routes = 0;
    // Catch exceptions here, so that the cluster still prints its logs on failure.
    try {
        subject.bootstrap();
        for (const Sample& sample : all_samples()) {
            if (!sample.route().contains(route_filter)) continue;
            fuzzer.visit(sample);
            ++routes;
            if (share == 1)
                std::cout << fuzzer.requests << " after " << sample.route() << std::endl;
        }
        subject.restart_every_agent();
        subject.save_and_restore_snapshot();
        EXPECT_GE(subject.purge_every_job(), 3U);
        subject.prepare();
    } catch (const std::runtime_error& error) {
        FAIL() << error.what();
    }
    EXPECT_TRUE(cluster::eventually([&] { return subject.cluster.agrees(); }));
    EXPECT_EQ(subject.exited_agent(), "");
    EXPECT_GT(routes, route_filter.empty() ? 200U : 0U);
    std::cout << fuzzer.requests << " requests (" << fuzzer.accepted << " accepted writes), "
              << routes << " routes, " << fuzzer.parameters << " parameters, " << fuzzer.fields
              << " fields, seed " << seed << "\n";
}

}  // namespace
}  // namespace drover::agent::awkward
