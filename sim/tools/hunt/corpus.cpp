#include "sim/tools/hunt/corpus.hpp"

#include <algorithm>
#include <numeric>
#include <set>

namespace drover::sim {

std::size_t choose_by_weight(const std::vector<double>& weights, Prng& prng) {
    constexpr std::uint64_t steps = std::uint64_t{1} << 40;
    double left = std::accumulate(weights.begin(), weights.end(), 0.0) *
                  static_cast<double>(prng.below(steps)) / static_cast<double>(steps);
    std::size_t index = 0;
    while (index + 1 < weights.size() && (left -= weights[index]) >= 0) ++index;
    return index;
}

Corpus::Change Corpus::offer(std::uint64_t id, CorpusEntry entry) {
    Change change;
    const bool is_known = entries_.contains(id);
    std::set<std::uint64_t> emptied;
    std::erase_if(entry.features, [&](const auto& one) {
        const auto found = owners_.find(one.first);
        if (found == owners_.end()) {
            ++change.new_features;
            owners_.emplace(one.first, Owner{id, 1});
            return false;
        }
        Owner& owner = found->second;
        ++owner.runs;
        CorpusEntry& holder = entries_.at(owner.entry);
        // Measured costs vary, so a small gain would only replace files by chance.
        if (owner.entry == id || entry.cost * 2 > holder.cost) return true;
        holder.features.erase(one.first);
        if (holder.features.empty()) emptied.insert(owner.entry);
        owner.entry = id;
        return false;
    });
    if (entry.features.empty()) return change;
    if (is_known) {
        entries_.at(id).features.merge(entry.features);
    } else {
        entries_.emplace(id, std::move(entry));
    }
    for (const std::uint64_t other : emptied) change.removed.push_back(remove(other));
    if (entries_.size() > entries_max) {
        const auto worth = [id](const auto& one) {
            return one.first == id ? SIZE_MAX : one.second.features.size();
        };
        change.removed.push_back(remove(std::ranges::min_element(entries_, {}, worth)->first));
    }
    change.is_kept = true;
    return change;
}

CorpusEntry Corpus::remove(std::uint64_t id) {
    CorpusEntry entry = std::move(entries_.extract(id).mapped());
    for (const auto& [feature, time] : entry.features) owners_.erase(feature);
    return entry;
}

double Corpus::rarity(Feature feature) const {
    const auto runs = static_cast<double>(owners_.at(feature).runs);
    return 1 / (runs * runs);
}

const CorpusEntry* Corpus::choose(std::size_t source, Prng& prng) const {
    std::vector<const CorpusEntry*> own;
    std::vector<double> weights;
    for (const auto& [id, entry] : entries_) {
        if (entry.source != source) continue;
        double sum = 0;
        for (const auto& [feature, time] : entry.features) sum += rarity(feature);
        own.push_back(&entry);
        weights.push_back(sum / static_cast<double>(entry.cost.count() + 1));
    }
    return own.empty() ? nullptr : own[choose_by_weight(weights, prng)];
}

RoundTime Corpus::choose_time(const CorpusEntry& entry, Prng& prng) const {
    std::vector<RoundTime> times;
    std::vector<double> weights;
    for (const auto& [feature, time] : entry.features) {
        if (time.round == 0) continue;
        times.push_back(time);
        weights.push_back(rarity(feature));
    }
    return times.empty() ? RoundTime{} : times[choose_by_weight(weights, prng)];
}

}  // namespace drover::sim
