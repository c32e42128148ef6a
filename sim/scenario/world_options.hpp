// The section `world` of a scenario: how links, disks and tasks behave between faults.
#pragma once

#include <cstdint>
#include <vector>

#include "engine/base/time.hpp"
#include "sim/scenario/dice.hpp"
#include "sim/scenario/position.hpp"

namespace drover::sim {

struct LinkOptions {
    Distribution delay{Distribution::Kind::exponential,
                       std::chrono::microseconds{200},
                       std::chrono::milliseconds{1},
                       {}};
    Chance loss;
    Chance duplicate;
    Chance reorder;  // held back by up to ten times its delay
    bool operator==(const LinkOptions&) const = default;
};

// What holds on every link between two of these servers, counted from 1.
struct FarLink {
    std::vector<std::uint32_t> between;
    LinkOptions link;
    Position position{};
    bool operator==(const FarLink&) const = default;
};

struct DiskOptions {
    Distribution read;   // once, when a process starts and recovers
    Distribution write;  // before the sync of each batch
    Distribution fsync{Distribution::Kind::uniform,
                       std::chrono::microseconds{200},
                       std::chrono::milliseconds{2},
                       {}};
    bool operator==(const DiskOptions&) const = default;
};

struct TaskOptions {
    Distribution start{Distribution::Kind::exponential,
                       std::chrono::milliseconds{5},
                       std::chrono::milliseconds{50},
                       {}};
    Distribution stop{Distribution::Kind::uniform, Duration{}, std::chrono::milliseconds{500}, {}};
    Chance exit_chance;  // per simulated second of a running service task
    std::vector<int> exit_codes{1};
    Chance start_failure;
    Distribution pull;       // of an image that a node does not have yet
    Chance pull_failure;     // in the middle of it
    Chance network_failure;  // for an allocation with a network of its own
    // Of the data that an allocation takes over from another node.
    Distribution fetch{
        Distribution::Kind::uniform, std::chrono::seconds{1}, std::chrono::seconds{5}, {}};
    // Of a task's artifacts, of its first rendering, and of each cleanup.
    Distribution download{
        Distribution::Kind::uniform, std::chrono::milliseconds{100}, std::chrono::seconds{2}, {}};
    Chance download_failure;
    Distribution render{Distribution::Kind::uniform, Duration{}, std::chrono::milliseconds{20}, {}};
    Distribution destroy{
        Distribution::Kind::uniform, Duration{}, std::chrono::milliseconds{20}, {}};
    bool operator==(const TaskOptions&) const = default;
};

inline constexpr Duration clock_offset_max = std::chrono::hours{24 * 365};
inline constexpr std::int64_t drift_ppm_max = 500'000;

// Each machine draws its own values, up to these sizes in either direction.
struct ClockOptions {
    Duration offset{};
    std::uint64_t drift_ppm{};
    bool operator==(const ClockOptions&) const = default;
};

struct WorldOptions {
    LinkOptions servers;
    LinkOptions clients;
    std::vector<FarLink> far;  // the last one that names a link counts
    bool wire{};               // every message is encoded and decoded
    ClockOptions clock;
    DiskOptions disk;
    // How long a scheduler works at a plan, while the cluster goes on.
    Distribution plan{
        Distribution::Kind::fixed, std::chrono::milliseconds{1}, std::chrono::milliseconds{1}, {}};
    TaskOptions tasks;
    // How long an engine takes for a step, a server's or a node agent's; what it hears meanwhile it
    // takes up together afterwards. Other threads compute these steps, so that a large run may use
    // all cores.
    Duration step{};
    bool operator==(const WorldOptions&) const = default;
};

}  // namespace drover::sim
