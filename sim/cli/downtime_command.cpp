// Implements `sim downtime`.
#include <filesystem>
#include <iostream>

#include "sim/cli/commands.hpp"
#include "sim/cli/proof_command.hpp"
#include "sim/cli/shared.hpp"
#include "sim/tools/downtime/report.hpp"

namespace drover::sim {
namespace {

constexpr SeedRange default_scripts{1, 20};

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

int refuse_comparison(const Error& error) {
    std::cerr << "sim downtime: " << error.message << "\n";
    return exit_usage;
}

}  // namespace

void compare_downtime(downtime::Comparison& comparison, SeedRange seeds) {
    Pace pace;
    const std::uint64_t count = seeds.last - seeds.first + 1;
    for (std::uint64_t done = 0; done < count; ++done) {
        if (pace.is_due()) std::cerr << "downtime: " << done << " of " << count << " scripts\n";
        comparison.add_seed(seeds.first + done);
    }
}

int downtime_command(const Arguments& arguments) {
    const auto releases = read_releases(arguments);
    if (!releases) return refuse_comparison(releases.error());
    const auto seeds = read_proof_seeds(arguments.seeds, default_scripts);
    if (!seeds) return refuse_comparison(seeds.error());
    if (auto found = find_engines(*releases); !found) return refuse_comparison(found.error());
    downtime::Comparison comparison{releases->from, releases->to};
    if (!arguments.keep.empty() && !keep_scripts(comparison, *seeds, arguments.keep))
        return exit_usage;
    compare_downtime(comparison, *seeds);
    std::cout << (arguments.json
                      ? schema::print_json(downtime::report_json(comparison), true) + "\n"
                      : downtime::report_text(comparison, arguments.verbose));
    return exit_code(row_of(comparison).verdict);
}

}  // namespace drover::sim
