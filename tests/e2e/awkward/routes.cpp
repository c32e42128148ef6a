#include "tests/e2e/awkward/routes.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <filesystem>
#include <stdexcept>

#include "engine/base/strings.hpp"
#include "tests/e2e/awkward/raw_http.hpp"
#include "tests/e2e/harness/process.hpp"

namespace drover::agent::awkward {
namespace {

const std::filesystem::path source_root = DROVER_SOURCE_DIR;

std::vector<std::vector<std::string>> rows_of(const char* file) {
    std::vector<std::vector<std::string>> rows;
    for (const std::string& line :
         split<std::string>(cluster::content_of(source_root / file), '\n')) {
        if (!line.empty() && !line.starts_with('#')) rows.push_back(split<std::string>(line, '\t'));
    }
    return rows;
}

// The default request for a route without a row in samples.tsv. It refers to the test's standard
// objects and has no body.
Sample plain_sample(const std::string& method, const std::string& pattern) {
    Sample sample{method, pattern, pattern};
    RE2::GlobalReplace(&sample.target, ":(job|node|alloc|eval|deployment)", "<\\1>");
    RE2::GlobalReplace(&sample.target, ":\\w+", "spare");
    return sample;
}

// Skips POST if the route also has PUT, because the two methods share a handler.
std::vector<Sample> plain_samples() {
    std::vector<Sample> samples;
    for (const auto& row : rows_of("tests/compatibility/surface.tsv")) {
        if (row.front() != "endpoint") continue;
        const std::vector<std::string> words = split<std::string>(row.at(1), ' ');
        const std::vector<std::string> methods = split<std::string>(words.front(), '/');
        for (const std::string& method : methods) {
            if (method != "POST" || std::ranges::count(methods, "PUT") == 0)
                samples.push_back(plain_sample(method, words.at(1)));
        }
    }
    return samples;
}

}  // namespace

std::vector<Sample> all_samples() {
    std::vector<Sample> samples = plain_samples();
    for (auto row : rows_of("tests/e2e/awkward/samples.tsv")) {
        row.resize(5);
        const auto sample = std::ranges::find(samples, row[0], &Sample::route);
        if (sample == samples.end()) throw std::invalid_argument{"there is no route " + row[0]};
        if (row[1].starts_with('/')) sample->target.clear();
        sample->target += row[1];
        sample->may_wait = row[2] == "waits";
        sample->status = sample->may_wait ? 0 : static_cast<unsigned>(std::stoul(row[2]));
        sample->type = row[3];
        sample->body = row[4];
    }
    return samples;
}

std::set<std::string> all_parameters() {
    // Treat every lower-case string literal as a possible parameter name. The agent's warnings
    // later show which names a route ignores.
    const RE2 word{R"re([({,] ?"([a-z][a-zA-Z_-]{1,24})"[),}])re"};
    std::set<std::string> names;
    for (const auto& file :
         std::filesystem::recursive_directory_iterator{source_root / "agent/api"}) {
        if (!file.is_regular_file()) continue;
        const std::string text = cluster::content_of(file.path());
        re2::StringPiece rest{text};
        for (std::string name; RE2::FindAndConsume(&rest, word, &name);) names.insert(name);
    }
    return names;
}

}  // namespace drover::agent::awkward
