// Chooses what a hunt runs next, and learns from each result. The caller runs the candidates, and
// may have several in flight.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "sim/run/scenario_file.hpp"
#include "sim/tools/hunt/corpus.hpp"
#include "sim/tools/hunt/mutations.hpp"
#include "sim/tools/hunt/novelty.hpp"

namespace drover::sim {

struct Candidate {
    enum class Origin : std::uint8_t {
        seed,      // the file as it is written, or what it draws, with a new seed
        choice,    // the worthiest of several draws
        mutation,  // only the built-in checks judge it
        replay,    // an entry of an earlier hunt's corpus
    };

    std::size_t source{};
    Origin origin{};
    Document scenario;  // its key `seed` names the run
};

class Search {
public:
    // `sources` must outlive the search.
    Search(const std::vector<ScenarioFile>& sources, std::uint64_t seed);

    // Takes an entry from an earlier hunt, which is run again in time because the engine may have
    // changed.
    Corpus::Change resume(CorpusEntry entry);
    [[nodiscard]] Candidate next();
    // `features` is empty if the run has failed, was cut off or was invalid. Such a candidate is
    // not kept, and leaves the corpus if it was there.
    Corpus::Change record(const Candidate& candidate, Duration cost, Features features);

    // Reads a candidate's text without loading its imported state again.
    [[nodiscard]] Result<ScenarioFile> read(std::size_t source, const Document& scenario) const;
    [[nodiscard]] const Corpus& corpus() const { return corpus_; }

private:
    struct Source {
        Document document;
        std::uint64_t started{};
        std::array<Duration, 4> spent{};  // by Candidate::Origin
        // These fade with each run, so that their ratio is the source's recent yield.
        double found{}, seconds{};
        std::deque<std::uint64_t> replays{};
    };

    [[nodiscard]] std::size_t choose_source();
    [[nodiscard]] Candidate::Origin choose_origin(std::size_t source) const;
    [[nodiscard]] Document with_new_seed(std::size_t source);
    [[nodiscard]] std::vector<Document> draws_of(std::size_t source, std::size_t count);
    [[nodiscard]] std::vector<Document> mutations_of(std::size_t source);
    [[nodiscard]] std::optional<Parent> parent_of(std::size_t source,
                                                  const Document& scenario) const;
    [[nodiscard]] Document worthiest(std::vector<Document> candidates) const;

    const std::vector<ScenarioFile>& files_;
    std::vector<Source> sources_;
    Prng prng_;
    Corpus corpus_;
    Novelty novelty_;
};

}  // namespace drover::sim
