#include "drivers/shared/fingerprint/fingerprint.hpp"

#include <cerrno>

#include "drivers/shared/fingerprint/fingerprint_cpu.hpp"
#include "drivers/shared/fingerprint/machine.hpp"
#include "io/os/file_status.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/process.hpp"

namespace drover::drivers {
namespace {

constexpr std::int64_t bytes_per_mib = 1024 * 1024;

void find_kernel(NodeFacts& facts) {
    const os::SystemNames names = os::system_names();
    facts.attributes["kernel.name"] = names.kernel;
    facts.attributes["kernel.version"] = names.release;
    facts.attributes["kernel.arch"] = names.machine;
    facts.attributes["arch"] = architecture_name(names.machine);
    facts.attributes["cpu.arch"] = facts.attributes["arch"];
    facts.attributes["unique.hostname"] = names.host;
}

void find_memory(const FingerprintOptions& options, NodeFacts& facts) {
    auto bytes = static_cast<std::int64_t>(memory_use().total);
    if (options.memory_total_mib > 0) bytes = options.memory_total_mib * bytes_per_mib;
    if (bytes == 0) {
        facts.warnings.push_back("the size of memory is unknown; set client.memory_total_mb");
        return;
    }
    facts.memory_mib = bytes / bytes_per_mib;
    facts.attributes["memory.totalbytes"] = std::to_string(bytes);
}

void find_storage(const FingerprintOptions& options, NodeFacts& facts) {
    std::int64_t total = 0;
    std::int64_t free = 0;
    if (const auto disk = os::file_system_of(options.data_dir)) {
        total = static_cast<std::int64_t>(disk->bytes);
        free = static_cast<std::int64_t>(disk->available_bytes);
    } else {
        facts.warnings.push_back("cannot examine the disk of " + options.data_dir + ": " +
                                 errno_text(errno) +
                                 "; set client.disk_total_mb and client.disk_free_mb");
    }
    if (options.disk_total_mib > 0) total = options.disk_total_mib * bytes_per_mib;
    if (options.disk_free_mib > 0) free = options.disk_free_mib * bytes_per_mib;
    facts.disk_total_mib = total / bytes_per_mib;
    facts.disk_free_mib = free / bytes_per_mib;
    facts.attributes["unique.storage.volume"] = volume_of(options.data_dir);
    facts.attributes["unique.storage.bytestotal"] = std::to_string(total);
    facts.attributes["unique.storage.bytesfree"] = std::to_string(free);
}

}  // namespace

NodeFacts fingerprint_node(const FingerprintOptions& options) {
    NodeFacts facts;
    find_kernel(facts);
    find_system(facts);
    find_cpu(options, facts);
    find_memory(options, facts);
    find_storage(options, facts);
    facts.network = fingerprint_network(options, facts.warnings);
    if (!facts.network.addresses.empty())
        facts.attributes[std::string{ip_address_attribute}] = facts.network.addresses.front();
    return facts;
}

}  // namespace drover::drivers
