// What is read of a machine's cores, from files as different machines keep them.
#include "drivers/shared/os/topology.hpp"

#include <filesystem>
#include <fstream>

#include "tests/drivers/support.hpp"

namespace drover::drivers {
namespace {

namespace fs = std::filesystem;

class TopologyTest : public testing::Test {
protected:
    void write(const std::string& file, const std::string& text) {
        const fs::path path = fs::path{root_.path()} / file;
        fs::create_directories(path.parent_path());
        std::ofstream{path} << text << "\n";
    }
    void add_cpu(std::uint32_t id, int socket, int base_khz, int max_khz) {
        const std::string cpu = "devices/system/cpu/cpu" + std::to_string(id);
        write(cpu + "/topology/physical_package_id", std::to_string(socket));
        if (base_khz > 0) write(cpu + "/cpufreq/base_frequency", std::to_string(base_khz));
        if (max_khz > 0) write(cpu + "/cpufreq/cpuinfo_max_freq", std::to_string(max_khz));
    }
    void add_device(const std::string& address, const std::string& kind, const std::string& node) {
        write("bus/pci/devices/" + address + "/class", kind);
        write("bus/pci/devices/" + address + "/numa_node", node);
    }

    TemporaryDirectory root_;
};

TEST_F(TopologyTest, of_two_sockets_has_the_place_of_each_core_and_device) {
    write("devices/system/cpu/online", "0-2,5");
    add_cpu(0, 0, 2'000'000, 3'500'000);
    add_cpu(1, 1, 2'000'000, 3'500'000);
    add_cpu(2, 0, 0, 3'500'000);
    add_cpu(5, 1, 0, 0);
    write("devices/system/node/online", "0-1");
    write("devices/system/node/node0/cpulist", "0,2,4");
    write("devices/system/node/node1/cpulist", "1,3,5");
    add_device("0000:3b:00.0", "0x030200", "0");
    add_device("0000:af:00.0", "0x020000", "1");
    add_device("0000:ae:00.0", "0x010802", "1");
    add_device("0000:00:01.0", "0x060400", "0");
    add_device("0000:00:02.0", "0x030000", "-1");
    const auto topology = read_topology(root_.path());
    EXPECT_EQ(topology.memory_nodes, (std::vector<std::uint32_t>{0, 1}));
    ASSERT_EQ(topology.cores.size(), 4U);
    EXPECT_EQ(topology.cores[1].memory_node, 1U);
    EXPECT_EQ(topology.cores[2].memory_node, 0U);
    EXPECT_EQ(topology.cores[3].id, 5U);
    EXPECT_EQ(topology.cores[3].socket, 1U);
    EXPECT_EQ(topology.cores[0].mhz(), 2000);
    EXPECT_EQ(topology.cores[2].mhz(), 3500);
    EXPECT_EQ(topology.cores[3].mhz(), 0) << "not told";
    using Addresses = std::map<std::uint32_t, std::vector<std::string>>;
    EXPECT_EQ(topology.devices,
              (Addresses{{0, {"0000:3b:00.0"}}, {1, {"0000:ae:00.0", "0000:af:00.0"}}}))
        << "neither the bridge nor the one whose place is unknown";
}

TEST_F(TopologyTest, of_a_kernel_without_memory_nodes_is_one_of_them) {
    write("devices/system/cpu/online", "0-1");
    add_device("0000:3b:00.0", "0x030200", "0");
    const auto topology = read_topology(root_.path());
    EXPECT_EQ(topology.memory_nodes, std::vector<std::uint32_t>{0});
    EXPECT_EQ(topology.cores.size(), 2U);
    EXPECT_TRUE(topology.devices.empty());
}

TEST_F(TopologyTest, tells_efficient_cores_from_the_others) {
    write("devices/system/cpu/online", "0-3");
    write("devices/cpu_atom/cpus", "2-3");
    const auto topology = read_topology(root_.path());
    EXPECT_FALSE(topology.cores[1].efficient);
    EXPECT_TRUE(topology.cores[2].efficient);
}

TEST_F(TopologyTest, of_an_empty_folder_is_empty) {
    EXPECT_TRUE(read_topology(root_.path()).cores.empty());
}

}  // namespace
}  // namespace drover::drivers
