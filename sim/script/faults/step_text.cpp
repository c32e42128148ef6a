#include "sim/script/faults/step_text.hpp"

#include "sim/world/world.hpp"

namespace drover::sim {

std::string exact_seconds(Duration time) {
    constexpr std::int64_t second = 1'000'000'000;
    return std::to_string(time.count() / second) + "." +
           std::to_string(second + time.count() % second).substr(1) + "s";
}

std::string time_key(std::string_view key, Duration time) {
    return ", " + std::string{key} + ": " + exact_seconds(time);
}

std::string target_text(const World& world, const std::set<Endpoint>& machines) {
    std::string text;
    for (const Endpoint machine : machines)
        text += (text.empty() ? "" : ", ") + world.machine_name(machine) + ")";
    std::ranges::replace(text, '-', '(');
    return machines.size() == 1 ? text : "[" + text + "]";
}

void report_step(World& world, const std::string& verb_and_keys) {
    world.notify(&Observer::swarm_struck, verb_and_keys);
}

void report_step(World& world, std::string_view verb, Endpoint machine, const std::string& keys) {
    report_step(world, std::string{verb} + ", target: " + target_text(world, {machine}) + keys);
}

void report_cut(World& world, const std::set<Endpoint>& from, const std::set<Endpoint>& to,
                bool one_way, Duration lasting) {
    if (from.empty() || to.empty()) return;
    const std::string sides =
        one_way ? "from: " + target_text(world, from) + ", to: " + target_text(world, to)
                : "target: " + target_text(world, from);
    report_step(world, "partition, " + sides + time_key("for", lasting));
}

}  // namespace drover::sim
