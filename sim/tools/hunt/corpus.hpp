// The scenarios that a hunt keeps: for each feature, the cheapest one that shows it.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "engine/base/prng.hpp"
#include "sim/tools/hunt/features.hpp"
#include "sim/tools/shrink/document.hpp"

namespace drover::sim {

struct CorpusEntry {
    std::size_t source{};  // the number of the file that it stems from
    Document scenario;     // its key `seed` names the run
    Duration cost{};
    Features features;  // in the corpus, only those for which it is the cheapest
};

class Corpus {
public:
    static constexpr std::size_t entries_max = 2000;

    struct Change {
        std::size_t new_features{};
        bool is_kept{};
        std::vector<CorpusEntry> removed;
    };
    // Counts the entry's features, and keeps the entry if it is the first or much cheaper for one.
    Change offer(std::uint64_t id, CorpusEntry entry);
    // The entry's features count as not reached afterwards.
    CorpusEntry remove(std::uint64_t id);

    [[nodiscard]] const std::map<std::uint64_t, CorpusEntry>& entries() const { return entries_; }
    [[nodiscard]] std::size_t features() const { return owners_.size(); }
    [[nodiscard]] bool has(Feature feature) const { return owners_.contains(feature); }

    // Prefers the cheap entries with rare features. Returns null if the source has no entry.
    [[nodiscard]] const CorpusEntry* choose(std::size_t source, Prng& prng) const;
    // Returns the time of one of the entry's features, and prefers the rare ones.
    [[nodiscard]] RoundTime choose_time(const CorpusEntry& entry, Prng& prng) const;

private:
    struct Owner {
        std::uint64_t entry{};
        std::uint64_t runs{};  // that have shown the feature
    };
    [[nodiscard]] double rarity(Feature feature) const;

    std::map<std::uint64_t, CorpusEntry> entries_;
    std::map<Feature, Owner> owners_;
};

// Returns an index with a probability in proportion to its weight. The list must not be empty.
[[nodiscard]] std::size_t choose_by_weight(const std::vector<double>& weights, Prng& prng);

}  // namespace drover::sim
