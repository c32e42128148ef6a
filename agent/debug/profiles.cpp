// Profiles of the agent, under the names that Go's pprof uses. The process records no call stacks,
// so each sample is a thread or a memory mapping with the kernel's figures for it. See
// paced_answer.hpp.
#include <google/protobuf/io/gzip_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/unknown_field_set.h>

#include "agent/debug/own_process.hpp"
#include "agent/debug/paced_answer.hpp"
#include "agent/streams/debug_request.hpp"
#include "engine/base/duration.hpp"
#include "engine/schema/json/json_text.hpp"
#include "engine/schema/json_value.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

using ProfileFields = google::protobuf::UnknownFieldSet;

constexpr std::uint32_t trace_steps_max = 200;

struct Profile {
    std::string name, type, unit;
    std::vector<std::pair<std::string, std::int64_t>> samples{};
    Duration duration{};
};

// The field numbers below come from pprof's profile.proto.
void add_numbers(ProfileFields& to, int field, std::initializer_list<std::uint64_t> numbers) {
    ProfileFields message;
    int inner = 0;
    for (const std::uint64_t number : numbers) message.AddVarint(++inner, number);
    message.SerializeToString(to.AddLengthDelimited(field));
}

std::string pprof_bytes(const Profile& profile) {
    ProfileFields fields;
    std::uint64_t texts = 0;
    const auto add_text = [&](const std::string& text) {
        fields.AddLengthDelimited(6, schema::as_utf8(text));
        return texts++;
    };
    add_text("");
    const std::uint64_t type = add_text(profile.type);
    add_numbers(fields, 1, {type, add_text(profile.unit)});
    std::uint64_t id = 0;
    for (const auto& [name, value] : profile.samples) {
        ++id;
        add_numbers(fields, 5, {id, add_text(name)});  // Profile.function
        ProfileFields location;
        location.AddVarint(1, id);
        add_numbers(location, 4, {id});  // Location.line, which refers to the function
        location.SerializeToString(fields.AddLengthDelimited(4));
        add_numbers(fields, 2, {id, static_cast<std::uint64_t>(value)});  // Profile.sample
    }
    fields.AddVarint(9,
                     static_cast<std::uint64_t>(io::wall_now().value() - profile.duration.count()));
    fields.AddVarint(10, static_cast<std::uint64_t>(profile.duration.count()));
    std::string bytes;
    google::protobuf::io::StringOutputStream plain{&bytes};
    google::protobuf::io::GzipOutputStream zipped{&plain};
    {
        google::protobuf::io::CodedOutputStream coded{&zipped};
        fields.SerializeToCodedStream(&coded);
    }
    zipped.Close();
    return bytes;
}

std::string profile_text(const Profile& profile) {
    std::int64_t total = 0;
    std::string lines;
    for (const auto& [name, value] : profile.samples) {
        total += value;
        lines += std::to_string(value) + " " + name + "\n";
    }
    return profile.name + " profile: total " + std::to_string(total) + "\n" + lines;
}

std::optional<Profile> momentary_profile(const std::string& name) {
    if (name == "block" || name == "mutex") return Profile{name, "delay", "nanoseconds"};
    if (name == "heap" || name == "allocs") {
        const auto mappings = own_mappings();
        return Profile{name, "inuse_space", "bytes", {mappings.begin(), mappings.end()}};
    }
    if (name != "goroutine" && name != "threadcreate") return std::nullopt;
    Profile profile{name, name, "count"};
    for (const auto& [id, thread] : own_threads()) {
        const std::string state =
            thread.state + (thread.waits_in.empty() ? "" : " " + thread.waits_in);
        profile.samples.emplace_back(
            thread.name + " [" + state + "] cpu " + duration_text(Duration{thread.cpu_nanoseconds}),
            1);
    }
    return profile;
}

// Measures the CPU time that each thread has used since the previous call of take().
class ThreadClocks {
public:
    Profile take() {
        const Instant now = io::now();
        Profile profile{"cpu", "cpu", "nanoseconds", {}, now - std::exchange(at_, now)};
        auto threads = own_threads();
        for (const auto& [id, thread] : threads) {
            const std::int64_t spent = thread.cpu_nanoseconds - before_[id].cpu_nanoseconds;
            if (spent > 0) profile.samples.emplace_back(thread.name, spent);
        }
        before_ = std::move(threads);
        return profile;
    }

private:
    Instant at_;
    std::map<int, OwnThread> before_;
};

Producer cpu_profile(std::uint32_t seconds, bool as_text) {
    return [=, clocks = ThreadClocks{}, has_begun = false]() mutable -> Result<Produced> {
        const Profile profile = clocks.take();
        if (!std::exchange(has_begun, true)) return Produced{{}, std::chrono::seconds{seconds}};
        return Produced{as_text ? profile_text(profile) : pprof_bytes(profile)};
    };
}

// Returns a counter event in the Trace Event Format, which Perfetto can display.
std::string trace_event(const Profile& step) {
    using schema::JsonValue;
    JsonValue::Object percent;
    for (const auto& [thread, spent] : step.samples) {
        percent.emplace_back(
            thread, 100 * static_cast<double>(spent) / static_cast<double>(step.duration.count()));
    }
    return schema::print_json(
        JsonValue::Object{{"name", "cpu percent"},
                          {"ph", "C"},
                          {"pid", 1},
                          {"ts", (io::wall_now().value() - step.duration.count()) / 1000},
                          {"args", std::move(percent)}});
}

Producer cpu_trace(std::uint32_t seconds) {
    const std::uint32_t steps = std::min(seconds * 10, trace_steps_max);
    const Duration pause = Duration{std::chrono::seconds{seconds}} / steps;
    return [=, clocks = ThreadClocks{}, step = 0U]() mutable -> Result<Produced> {
        const Profile profile = clocks.take();
        if (step++ == 0) return Produced{"[", pause};
        if (step <= steps) return Produced{trace_event(profile) + ",\n", pause};
        return Produced{trace_event(profile) + "]\n"};
    };
}

}  // namespace

Result<Producer> profile_called(const std::string& name, std::uint32_t seconds, bool as_text) {
    seconds = std::clamp(seconds, 1U, profile_seconds_max);
    if (name == "profile") return cpu_profile(seconds, as_text);
    if (name == "trace") return cpu_trace(seconds);
    return Producer{[name, as_text]() -> Result<Produced> {
        if (name == "cmdline") return Produced{own_command_line()};
        const auto profile = momentary_profile(name);
        if (!profile) return fail(Errc::not_found, "Pprof profile not found profile: " + name);
        return Produced{as_text ? profile_text(*profile) : pprof_bytes(*profile)};
    }};
}

}  // namespace drover::agent
