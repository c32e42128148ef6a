#include "sim/cli/proof_command.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <iostream>

#include "engine/base/release.hpp"
#include "sim/releases/releases.hpp"
#include "sim/run/scenario_file.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/upgrade_proof/report.hpp"
#include "sim/upgrade_proof/schemas.hpp"

namespace drover::sim {
namespace {

constexpr SeedRange default_seeds{1, 3};
constexpr std::uint64_t seeds_max = 1000;

Result<Proof> read_arguments(const Arguments& arguments) {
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

Result<SeedRange> read_seeds(const std::string& text) {
    if (text.empty()) return default_seeds;
    auto seeds = parse_seed_range(text);
    if (seeds && seeds->last - seeds->first >= seeds_max)
        return fail(Errc::invalid_argument, "--seeds " + text + ": give at most 1000 seeds");
    return seeds;
}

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

int refuse(const Error& error) {
    std::cerr << "sim upgrade-proof: " << error.message << "\n";
    return exit_usage;
}

}  // namespace

int prove_upgrade(const Arguments& arguments) {
    const auto proof = read_arguments(arguments);
    if (!proof) return refuse(proof.error());
    const auto seeds = read_seeds(arguments.seeds);
    if (!seeds) return refuse(seeds.error());
    for (const std::string& release : {proof->from, proof->to}) {
        if (release == "HEAD") continue;
        if (const auto found = Releases::all().find(release); !found) return refuse(found.error());
    }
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
    const bool holds =
        std::ranges::all_of(rows, [](const ProofRow& row) { return row.verdict == Class::pass; });
    std::cout << (arguments.json ? proof_as_json(*proof, rows) : proof_as_markdown(*proof, rows));
    return holds ? 0 : exit_proof;
}

}  // namespace drover::sim
