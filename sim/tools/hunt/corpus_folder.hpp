// Keeps the corpus of one scenario file in a folder. Each entry is a scenario that `sim run` takes,
// with a second file for its cost and its features.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "sim/run/scenario_file.hpp"
#include "sim/tools/hunt/corpus.hpp"

namespace drover::sim {

class CorpusFolder {
public:
    // An entry holds a copy of the file's sections, so each text of the file has its own
    // sub-folder of `root`.
    CorpusFolder(const std::filesystem::path& root, const ScenarioFile& source);

    [[nodiscard]] Result<void> create() const;
    // Adds a warning for each file that is no whole entry, and leaves that file alone.
    [[nodiscard]] std::vector<CorpusEntry> load(std::vector<std::string>& warnings) const;
    [[nodiscard]] Result<void> save(const CorpusEntry& entry) const;
    void erase(const CorpusEntry& entry) const;

private:
    [[nodiscard]] std::filesystem::path path_of(const CorpusEntry& entry) const;
    [[nodiscard]] Result<CorpusEntry> load_entry(const std::filesystem::path& file) const;

    std::filesystem::path folder_;
    std::string source_;
};

// A hunt may be killed at any time, so a file appears only when it is whole.
[[nodiscard]] Result<void> write_whole_file(const std::filesystem::path& file,
                                            const std::string& text);
// Returns the scenario's name with only the characters that are safe in a file name.
[[nodiscard]] std::string file_stem(const Scenario& scenario);
// Returns 16 hex digits that differ between scenarios.
[[nodiscard]] std::string id_text(std::uint64_t id);
// The ID leaves out the paths of files, which depend on where a scenario is kept.
[[nodiscard]] std::uint64_t id_of(const Document& scenario);

}  // namespace drover::sim
