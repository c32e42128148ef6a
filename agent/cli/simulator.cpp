#include "agent/cli/simulator.hpp"

#include <filesystem>
#include <fstream>

#include "agent/cli/other_program.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/schema/json.hpp"
#include "io/os/file.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/process.hpp"
#include "io/os/processes/spawn.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::cli {
namespace {

// Returns the path of a file that `sim` can read.
Result<std::string> memory_file(const std::function<Result<void>(std::ostream&)>& fill) {
    const std::string path = make_secret_file();
    std::ofstream out{path, std::ios::binary};
    if (const auto filled = fill(out); !filled) return tl::unexpected{filled.error()};
    if (out.flush()) return path;
    return fail(Errc::internal, "a file in memory cannot be written; check free memory and /proc");
}

Result<std::string> snapshot_path(const Invocation& invocation) {
    const bool is_stale = invocation.flags.on("stale");
    if (const std::string* const file = invocation.flags.value("snapshot")) {
        if (is_stale) return fail(Errc::invalid_argument, "give either -snapshot or -stale");
        return file->starts_with('-') ? "./" + *file : *file;
    }
    return memory_file([&](std::ostream& out) {
        return invocation.api->stream("/v1/operator/snapshot",
                                      is_stale ? Parameters{{"stale", "true"}} : Parameters{},
                                      [&](std::string_view piece) { return !!(out << piece); });
    });
}

std::string simulator_program() {
    return (std::filesystem::path{os::own_program()}.parent_path() / "sim").string() +
           os::program_suffix;
}

// Leaves out what the cluster does not tell, and `sim` reports that as unknown.
schema::JsonValue live_facts(ApiClient& api) {
    const auto health = api.get_despite(429, "/v1/operator/autopilot/health");
    schema::JsonValue facts =
        health && health->json.object() != nullptr ? health->json : schema::JsonValue::Object{};
    // Before release 0.5.0, a server tells only its own settings.
    if (const auto self = api.get("/v1/agent/self"); self && at(facts, "Settings").is_null()) {
        const schema::JsonValue& config = at(self->json, "config");
        if (truth(at(config, "Server"), "Enabled") &&
            (api.region().empty() || api.region() == text(config, "Region")))
            facts.set("Settings", at(config, "Server"));
        // Nomad shows a default as 0.
        if (auto* const settings = facts.find("Settings");
            settings != nullptr && settings->object() != nullptr)
            std::erase_if(*settings->object(),
                          [](const auto& one) { return one.second == schema::JsonValue{0}; });
    }
    if (const auto members = api.get("/v1/agent/members"))
        facts.set("Members", at(members->json, "Members"));
    if (const auto regions = api.get("/v1/regions", {{"all", "true"}}))
        facts.set("Regions", std::int64_t{std::ssize(elements(regions->json))});
    facts.set("Time", io::wall_now().value());
    return facts;
}

}  // namespace

int run_simulator(const Invocation& invocation, std::vector<std::string> arguments,
                  std::span<const FlagSpec> passed_flags) {
    for (const FlagSpec& flag : passed_flags) {
        const std::string name = "-" + std::string{flag.name};
        for (const std::string& value : invocation.flags.values(flag.name)) {
            if (value.empty())
                return report_error("Error: " + name + " is empty", simulation_error);
            arguments.push_back("-" + name + "=" + value);
        }
    }
    const auto snapshot = snapshot_path(invocation);
    if (!snapshot)
        return report_error("Error taking a snapshot: " + snapshot.error().message,
                            simulation_error);
    arguments.push_back(*snapshot);
    const std::string program = simulator_program();
    arguments.insert(arguments.begin(), program);
    const auto code = run_instead(std::move(arguments));
    if (code) return *code;
    return report_error("Error running " + program + ": " + code.error().message +
                            "; install the package's `sim` beside `drover`",
                        simulation_error);
}

int run_what_if(const Invocation& invocation, std::vector<std::string> options,
                const std::vector<schema::Job>& jobs, std::span<const FlagSpec> passed_flags) {
    options.insert(options.begin(), "what-if");
    if (const std::string& name = invocation.api->namespace_name(); !name.empty() && name != "*")
        options.push_back("--namespace=" + name);
    std::vector<std::pair<std::string, std::string>> files;
    files.reserve(jobs.size() + 1);
    for (const schema::Job& job : jobs)
        files.emplace_back("--run=", schema::to_json(job, {.redact = false}));
    if (invocation.flags.value("snapshot") == nullptr)
        files.emplace_back("--health=", schema::print_json(live_facts(*invocation.api)));
    for (const auto& [option, content] : files) {
        const auto path = memory_file([&](std::ostream& out) {
            out << content;
            return Result<void>{};
        });
        if (!path) return report_error(path.error().message, simulation_error);
        options.push_back(option + *path);
    }
    return run_simulator(invocation, std::move(options), passed_flags);
}

Result<schema::JsonValue> simulate(const std::string& snapshot,
                                   std::vector<std::string> arguments) {
    const auto input = memory_file([&](std::ostream& out) {
        out << snapshot;
        return Result<void>{};
    });
    if (!input) return tl::unexpected{input.error()};
    const std::string report = make_secret_file();
    const drivers::UniqueFd output{os::open_file(report, O_WRONLY)};
    arguments.insert(arguments.begin(), simulator_program());
    arguments.push_back(*input);
    const auto child = drivers::spawn_program(
        {std::move(arguments),
         {drivers::Spawn::null_device, output.get(), drivers::Spawn::inherited},
         std::nullopt});
    if (!child)
        return fail(child.error().code,
                    child.error().message + "; install the package's `sim` beside `drover`");
    drivers::wait_for_child(*child);
    auto json =
        schema::parse_json(drivers::read_file(report, schema::JsonLimits{}.bytes).value_or(""));
    return json ? json : fail(Errc::internal, "the simulation has failed");
}

}  // namespace drover::agent::cli
