// Implements `sim upgrade-proof` and `sim downtime`, which both compare two releases.

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iostream>

#include "engine/base/release.hpp"
#include "engine/state/features.hpp"
#include "sim/cli/commands.hpp"
#include "sim/cli/shared.hpp"
#include "sim/run/scenario_file.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/tools/downtime/report.hpp"
#include "sim/tools/upgrade_proof/report.hpp"
#include "sim/tools/upgrade_proof/schemas.hpp"
#include "sim/world/releases/releases.hpp"

namespace drover::sim {
namespace {

constexpr SeedRange default_seeds{1, 3}, default_scripts{1, 20};
constexpr std::uint64_t seeds_max = 1000;

Result<void> keep(const std::vector<ProofCase>& cases, const std::string& folder) {
    std::error_code error;
    std::filesystem::create_directories(folder, error);
    for (const ProofCase& one : cases) {
        std::string name = one.name;
        std::ranges::replace(name, ' ', '-');
        std::erase(name, ',');
        const std::string file = folder + "/" + name + ".yaml";
        if (!(std::ofstream{file} << one.text).flush())
            return fail(Errc::internal, "--keep: " + file + " cannot be written");
    }
    return {};
}

bool keep_scripts(const downtime::Comparison& comparison, SeedRange seeds,
                  const std::string& folder) {
    std::error_code ignored;  // the first write reports it
    std::filesystem::create_directories(folder, ignored);
    for (std::uint64_t done = 0; done <= seeds.last - seeds.first; ++done) {
        const auto script = downtime::draw_script(seeds.first + done, comparison.level());
        for (const std::string& release : {comparison.from, comparison.to}) {
            const auto file = std::filesystem::path{folder} / downtime::file_name(script, release);
            if (!write_file(file.string(), downtime::scenario_text(script, release))) return false;
        }
    }
    return true;
}

int refuse(const Error& error, const char* command = "upgrade-proof") {
    std::cerr << "sim " << command << ": " << error.message << "\n";
    return exit_usage;
}

void compare_downtime(downtime::Comparison& comparison, SeedRange seeds) {
    Pace pace;
    const std::uint64_t count = seeds.last - seeds.first + 1;
    for (std::uint64_t done = 0; done < count; ++done) {
        if (pace.is_due()) std::cerr << "downtime: " << done << " of " << count << " scripts\n";
        comparison.add_seed(seeds.first + done);
    }
}

// Reads OLD, NEW and --like.
Result<Proof> read_releases(const Arguments& arguments) {
    const auto named = [](const std::string& release) {
        return release == own_release ? std::string{"HEAD"} : release;
    };
    Proof proof{named(arguments.from), named(arguments.to), {}, arguments.like};
    if (proof.from == proof.to)
        return fail(Errc::invalid_argument, "OLD and NEW are both " + arguments.to);
    if (arguments.like.empty()) return proof;
    auto like = read_scenario_file(arguments.like);
    if (!like) return tl::unexpected{like.error()};
    proof.like_text = std::move(like->text);
    return proof;
}

Result<SeedRange> read_proof_seeds(const std::string& text, SeedRange usual) {
    if (text.empty()) return usual;
    auto seeds = parse_seed_range(text);
    if (seeds && seeds->last - seeds->first >= seeds_max)
        return fail(Errc::invalid_argument, "--seeds " + text + ": give at most 1000 seeds");
    return seeds;
}

Result<void> find_engines(const Proof& proof) {
    for (const std::string& release : {proof.from, proof.to}) {
        if (release == "HEAD") continue;
        if (const auto found = Releases::all().find(release); !found)
            return tl::unexpected{found.error()};
    }
    return {};
}

}  // namespace

int downtime_command(const Arguments& arguments) {
    const auto releases = read_releases(arguments);
    if (!releases) return refuse(releases.error(), "downtime");
    const auto seeds = read_proof_seeds(arguments.seeds, default_scripts);
    if (!seeds) return refuse(seeds.error(), "downtime");
    if (auto found = find_engines(*releases); !found) return refuse(found.error(), "downtime");
    downtime::Comparison comparison{releases->from, releases->to};
    if (!arguments.keep.empty() && !keep_scripts(comparison, *seeds, arguments.keep))
        return exit_usage;
    compare_downtime(comparison, *seeds);
    std::cout << (arguments.json
                      ? schema::print_json(downtime::report_json(comparison), true) + "\n"
                      : downtime::report_text(comparison, arguments.verbose));
    return exit_code(row_of(comparison).verdict);
}

int prove_upgrade(const Arguments& arguments) {
    const auto proof = read_releases(arguments);
    if (!proof) return refuse(proof.error());
    const auto seeds = read_proof_seeds(arguments.seeds, default_seeds);
    if (!seeds) return refuse(seeds.error());
    if (auto found = find_engines(*proof); !found) return refuse(found.error());
    const auto cases = proof_cases(*proof);
    if (!cases) return refuse(cases.error());
    if (!arguments.keep.empty()) {
        if (auto kept = keep(*cases, arguments.keep); !kept) return refuse(kept.error());
    }
    std::vector<ProofRow> rows;
    if (auto compared = compare_schemas(*proof)) {
        rows.push_back(std::move(*compared));
    } else if (compared.error().code != Errc::not_found) {
        return refuse(compared.error());
    } else {
        std::cerr << "sim upgrade-proof: fields and entry types are not compared, because "
                  << compared.error().message << "; `make engine` writes that file\n";
    }
    std::size_t done = 0;
    for (const ProofCase& one : *cases) {
        std::cerr << "[" << ++done << "/" << cases->size() << "] " << one.name << "\n";
        rows.push_back(row_of(one, sweep(one.scenario, *seeds, {})));
    }
    downtime::Comparison comparison{proof->from, proof->to};
    if (comparison.level() >= state::release_0_4_level) {
        compare_downtime(comparison, *seeds);
        rows.push_back(row_of(comparison));
    } else {
        std::cerr << "sim upgrade-proof: downtime is not compared with a release before 0.4.0; "
                     "`sim downtime` does that\n";
    }
    const bool holds =
        std::ranges::all_of(rows, [](const ProofRow& row) { return row.verdict == Class::pass; });
    std::cout << (arguments.json ? proof_as_json(*proof, rows, comparison)
                                 : proof_as_markdown(*proof, rows, comparison));
    return holds ? 0 : exit_proof;
}

}  // namespace drover::sim
