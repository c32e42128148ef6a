#include "sim/scenario/reader/world_reader.hpp"

#include "sim/scenario/scalars.hpp"

namespace drover::sim {
namespace {

void read_link(Section& section, LinkOptions& link) {
    link.delay = section.parsed("delay", parse_distribution).value_or(link.delay);
    link.loss = section.parsed("loss", parse_chance).value_or(link.loss);
    link.duplicate = section.parsed("dup", parse_chance).value_or(link.duplicate);
    link.reorder = section.parsed("reorder", parse_chance).value_or(link.reorder);
}

void read_tasks(Section& section, TaskOptions& tasks) {
    tasks.start = section.parsed("start", parse_distribution).value_or(tasks.start);
    tasks.stop = section.parsed("stop", parse_distribution).value_or(tasks.stop);
    tasks.pull = section.parsed("pull", parse_distribution).value_or(tasks.pull);
    tasks.pull_failure = section.parsed("pull_fail", parse_chance).value_or(tasks.pull_failure);
    tasks.start_failure = section.parsed("start_fail", parse_chance).value_or(tasks.start_failure);
    tasks.fetch = section.parsed("fetch", parse_distribution).value_or(tasks.fetch);
    tasks.download = section.parsed("download", parse_distribution).value_or(tasks.download);
    tasks.download_failure =
        section.parsed("download_fail", parse_chance).value_or(tasks.download_failure);
    tasks.render = section.parsed("render", parse_distribution).value_or(tasks.render);
    tasks.destroy = section.parsed("destroy", parse_distribution).value_or(tasks.destroy);
    tasks.network_failure =
        section.parsed("network_fail", parse_chance).value_or(tasks.network_failure);
    inside(section, "exit", [&](Section& exit) {
        tasks.exit_chance = exit.parsed("p", parse_chance).value_or(tasks.exit_chance);
        if (!exit.has("code")) return;
        tasks.exit_codes.clear();
        exit.each("code", [&](const YAML::Node& item) {
            const auto code = parse_count(scalar_text(item, "an exit code"));
            if (!code || *code > 255) {
                throw ReadingError{position_of(item), "an exit code is a number from 0 to 255"};
            }
            tasks.exit_codes.push_back(static_cast<int>(*code));
        });
        if (tasks.exit_codes.empty()) exit.refuse("code", "the list is empty");
    });
}

// Links between certain servers: what is not said of them is as on every other one.
FarLink read_far(const YAML::Node& node, const WorldOptions& world) {
    Section section{node, "world.net.far[" + std::to_string(world.far.size() + 1) + "]"};
    FarLink far{{}, world.servers, section.position()};
    section.each("between", [&](const YAML::Node& item) {
        const auto number = parse_count(scalar_text(item, "a server's number"));
        if (!number || *number == 0 || *number > 9) {
            throw ReadingError{position_of(item), "a server's number is from 1 to 9"};
        }
        far.between.push_back(static_cast<std::uint32_t>(*number));
    });
    if (far.between.size() < 2) {
        throw ReadingError{position_of(node), section.path() +
                                                  " needs the key \"between\", a list of at least "
                                                  "two servers, such as [1, 3]"};
    }
    read_link(section, far.link);
    section.finish();
    return far;
}

}  // namespace

void read_world(Section& section, WorldOptions& world) {
    inside(section, "net", [&](Section& net) {
        inside(net, "default", [&](Section& link) { read_link(link, world.servers); });
        world.wire = net.boolean("wire").value_or(false);
        world.clients = world.servers;
        inside(net, "clients", [&](Section& link) { read_link(link, world.clients); });
        net.each("far",
                 [&](const YAML::Node& item) { world.far.push_back(read_far(item, world)); });
    });
    inside(section, "clock", [&](Section& clock) {
        world.clock.offset = timer(clock, "offset", clock_offset_max).value_or(Duration{});
        world.clock.drift_ppm = clock.number("drift_ppm", 0, drift_ppm_max).value_or(0);
    });
    inside(section, "disk", [&](Section& disk) {
        inside(disk, "default", [&](Section& options) {
            world.disk.read = options.parsed("read", parse_distribution).value_or(world.disk.read);
            world.disk.write =
                options.parsed("write", parse_distribution).value_or(world.disk.write);
            world.disk.fsync =
                options.parsed("fsync", parse_distribution).value_or(world.disk.fsync);
        });
    });
    inside(section, "scheduler", [&](Section& scheduler) {
        world.plan = scheduler.parsed("plan", parse_distribution).value_or(world.plan);
    });
    inside(section, "tasks", [&](Section& tasks) { read_tasks(tasks, world.tasks); });
    world.step = section.parsed("step", parse_duration).value_or(world.step);
}

}  // namespace drover::sim
