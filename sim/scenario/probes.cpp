#include "sim/scenario/probes.hpp"

#include <algorithm>

#include "sim/scenario/predicate.hpp"

namespace drover::sim {

const Probe* probe_of_mark(std::string_view mark) {
    if (!mark.starts_with(probe_mark)) return nullptr;
    const auto probes = all_probes();
    const auto found = std::ranges::find(probes, mark.substr(probe_mark.size()), &Probe::name);
    return found == probes.end() ? nullptr : &*found;
}

bool names_probe(const Predicate& condition) {
    bool is_named = false;
    condition.each_fact([&](const FactForm& form, std::string_view argument) {
        if (form.about == FactArgument::mark && argument.starts_with(probe_mark)) is_named = true;
    });
    return is_named;
}

}  // namespace drover::sim
