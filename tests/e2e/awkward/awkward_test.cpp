// Sends awkward values to every route of a real cluster. See README.md.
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

namespace drover::agent::awkward {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t usual_share = 40;
constexpr std::size_t timeouts_max = 4;  // each is a failure; the walk goes on to find others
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

// A task's file may have any name, so the path of a file route is no text.
bool has_invalid_target(const RawRequest& request) {
    const bool names_file = request.segments.size() > 2 && request.segments[2] == "fs";
    const auto is_valid = [names_file](const auto& parameter) {
        return (names_file && parameter.first == "path") ||
               (is_utf8(parameter.first) && is_utf8(parameter.second));
    };
    return !std::ranges::all_of(request.segments, is_utf8) ||
           !std::ranges::all_of(request.query, is_valid);
}

class Walk {
public:
    Walk(Subject& subject, std::uint64_t seed, std::uint64_t share)
        : subject_{subject}, prng_{seed}, share_{share} {}

    void visit(const Sample& sample) {
        sample_ = &sample;
        const RawAnswer answer = send("the good request", good_request());
        if (sample.status != 0) {
            EXPECT_EQ(answer.status, sample.status) << sample.route() << ": " << answer.body;
        }
        if (sample.method != "GET") subject_.prepare();
        vary_path();
        vary_parameters();
        vary_headers();
        vary_body();
        if (sample.method == "GET") return;
        // An awkward setting that was accepted must not last: each agent gets the good one again.
        for (const cluster::Machine* to : subject_.cluster.machines())
            (void)subject_.send(*to, good_request());
        subject_.prepare();
    }

    std::size_t requests{}, accepted{}, parameters{}, fields{};

private:
    using Change = std::function<void(RawRequest&, const std::string&)>;

    RawRequest good_request() {
        const std::string body = subject_.filled(sample_->body);  // first: it moves <slot> on
        RawRequest request = RawRequest::of(sample_->method, subject_.filled(sample_->target));
        request.body = body;
        request.query.emplace_back("wait", "5ms");  // for a blocking query with an awkward index
        return request;
    }

    RawAnswer send(const std::string& what, const RawRequest& request) {
        const std::vector<cluster::Machine*> agents = subject_.cluster.machines();
        const cluster::Machine& to = *agents[prng_.below(agents.size())];
        const std::string report = sample_->route() + " at " + to.name() + ", " + what;
        const RawAnswer answer = subject_.send(to, request, sample_->may_wait ? 20ms : 60'000ms);
        ++requests;
        if (answer.status == 200 && request.method != "GET") follow_up(answer);
        if (const std::string lost = subject_.lost_agent(); !lost.empty())
            throw std::runtime_error{lost + " has ended, at or shortly before " + report};
        if (answer.timed_out && sample_->may_wait) return answer;
        if (answer.timed_out && ++timeouts_ > timeouts_max)
            throw std::runtime_error{"too many requests timed out, the last was " + report};
        EXPECT_NE(answer.status, 0U) << "no answer to " << report;
        EXPECT_EQ(answer.head.find("\nX-Injected"), std::string::npos) << report;
        if (has_invalid_target(request)) {
            EXPECT_EQ(answer.status, 400U) << report;
        }
        return answer;
    }

    // The scheduler sees each accepted job before its next version replaces it.
    void follow_up(const RawAnswer& answer) {
        ++accepted;
        const auto json = schema::parse_json(answer.body);
        const std::string evaluation = json ? cluster::text(*json, {"EvalID"}) : "";
        if (!evaluation.empty()) subject_.wait_for_evaluation(evaluation);
    }

    void vary(const std::string& place, const std::vector<Value>& values, bool is_known_risk,
              const Change& change) {
        for (const Value& value : values) {
            if (prng_.below(share_) != 0 && !(is_known_risk && value.is_always_sent)) continue;
            RawRequest request = good_request();
            change(request, value.bytes);
            (void)send(place + ": " + value.name, request);
        }
    }

    void vary_text(const std::string& place, bool is_known_risk, const Change& change) {
        vary(place, texts(), is_known_risk, change);
        vary(place, numbers(), false, change);
    }

    void vary_path() {
        const std::vector<std::string> pattern = RawRequest::of("", sample_->pattern).segments;
        for (std::size_t i = 0; i < pattern.size(); ++i) {
            if (!pattern[i].starts_with(':')) continue;
            vary_text("segment " + pattern[i], true,
                      [i](RawRequest& to, const std::string& value) { to.segments.at(i) = value; });
        }
    }

    // A good answer warns of each parameter that the route did not read. An error does not, so
    // there a parameter counts as read if it changes the answer.
    bool reads(const std::string& name) {
        RawRequest request = good_request();
        set_parameter(request, name, "1");
        set_parameter(request, "unread", "1");
        const RawAnswer answer = send("parameter " + name, request);
        const auto warns_of = [&](const std::string& one) {
            return answer.head.find("parameter " + one + " has no effect") != std::string::npos;
        };
        if (warns_of("unread")) return !warns_of(name);
        const RawAnswer plain = send("the good request", good_request());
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
        const auto body = schema::parse_json(subject_.filled(sample_->body));
        if (!body) return;
        for (const auto& [path, kind] : fields_of(*body, sample_->type)) {
            ++fields;
            vary_field(path, kind, schema::print_json(value_at(*body, path)));
        }
    }

    void vary_field(const Path& path, Kind kind, const std::string& present) {
        std::string place = "field ";
        for (const std::string& step : path) place += "." + step;
        const auto put = [&](const std::function<std::string(const std::string&)>& json_of) {
            return [&path, json_of](RawRequest& to, const std::string& value) {
                to.body = with_field(schema::parse_json(to.body).value(), path, json_of(value));
            };
        };
        const Change as_it_is = put([](const std::string& value) { return value; });
        vary(place, shapes(), false, as_it_is);
        if (kind == Kind::number) vary(place, numbers(), true, as_it_is);
        if (kind == Kind::text) vary(place, texts(), false, put(json_string));
        if (kind == Kind::map) {
            vary(place + ", its key", texts(), false,
                 put([](const std::string& key) { return "{" + json_string(key) + ":\"a\"}"; }));
        }
        if (kind != Kind::list) return;
        const std::string some =
            present.size() > 4 ? present.substr(1, present.size() - 2) : "\"a\"";
        const std::size_t times = std::min(long_list, long_list_bytes_max / some.size());
        vary(place, {{"a long list", "[" + repeated(some + ",", times) + some + "]"}}, false,
             as_it_is);
    }

    Subject& subject_;
    Prng prng_;
    std::uint64_t share_;
    std::size_t timeouts_{};
    const Sample* sample_{};
};

TEST(AwkwardValues, stop_no_agent_and_spoil_no_data) {
    if (const auto why = hosts::Site::refusal(); !why.empty()) GTEST_SKIP() << why;
    const std::uint64_t seed = std::stoull(setting("DROVER_AWKWARD_SEED", "1"));
    const std::uint64_t share =
        std::stoull(setting("DROVER_AWKWARD_SHARE", std::to_string(usual_share)));
    const std::string wanted = setting("DROVER_AWKWARD_ROUTE", "");
    Subject subject;
    Walk walk{subject, seed, share};
    std::size_t routes = 0;
    // Caught here, so that the cluster still prints its logs.
    try {
        subject.bootstrap();
        for (const Sample& sample : all_samples()) {
            if (sample.route().find(wanted) == std::string::npos) continue;
            walk.visit(sample);
            ++routes;
            if (share == 1) std::cout << walk.requests << " after " << sample.route() << std::endl;
        }
        subject.restart_every_agent();
        subject.save_and_restore_snapshot();
        EXPECT_GE(subject.purge_every_job(), 3U);
        subject.prepare();
    } catch (const std::runtime_error& error) {
        FAIL() << error.what();
    }
    EXPECT_TRUE(cluster::eventually([&] { return subject.cluster.agrees(); }));
    EXPECT_EQ(subject.lost_agent(), "");
    EXPECT_GT(routes, wanted.empty() ? 200U : 0U);
    std::cout << walk.requests << " requests (" << walk.accepted << " accepted writes), " << routes
              << " routes, " << walk.parameters << " parameters, " << walk.fields
              << " fields, seed " << seed << "\n";
}

}  // namespace
}  // namespace drover::agent::awkward
