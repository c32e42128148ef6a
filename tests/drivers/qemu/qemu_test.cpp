// Tests the qemu driver with a disk whose boot sector prints "ready" on the serial port and powers
// off when the power button is pressed.
#include "drivers/qemu/qemu.hpp"

#include <sys/stat.h>

#include <csignal>
#include <filesystem>

#include "drivers/shared/os/host_program.hpp"
#include "tests/drivers/isolated.hpp"

namespace drover::drivers {
namespace {

std::string boot_disk() {
    constexpr std::array<unsigned char, 52> code{
        0x31, 0xc0, 0x8e, 0xd8, 0xfa,  // disable interrupts, so the BIOS prints nothing more
        0xba, 0x02, 0x06, 0xb8, 0x00, 0x01, 0xef,                    // enable the power button
        0xbe, 0x2d, 0x7c, 0xac, 0x84, 0xc0, 0x74, 0x06,              // load the next character
        0xba, 0xf8, 0x03, 0xee, 0xeb, 0xf5,                          // write it to COM1
        0xba, 0x00, 0x06, 0xed, 0xf6, 0xc4, 0x01, 0x74, 0xf7,        // wait for the button
        0xba, 0x04, 0x06, 0xb8, 0x00, 0x20, 0xef, 0xf4, 0xeb, 0xfd,  // power off
        'r',  'e',  'a',  'd',  'y',  '\n', 0x00};
    std::string disk(1U << 20U, '\0');
    std::copy(code.begin(), code.end(), disk.begin());
    disk[510] = 0x55;
    disk[511] = static_cast<char>(0xaa);
    return disk;
}

class QemuTest : public IsolatedTest {
protected:
    void SetUp() override {
        IsolatedTest::SetUp();
        if (IsSkipped()) return;
        if (find_host_program("qemu-system-x86_64").empty()) GTEST_SKIP() << "needs QEMU";
    }

    static std::unique_ptr<Qemu> driver(const Config& options = {}) {
        auto read = qemu_options_of(options);
        EXPECT_TRUE(read) << read.error().message;
        read->launch.executor_command = {DROVER_EXECUTOR};
        return std::make_unique<Qemu>(*read);
    }
    static void put_disk(const std::string& folder) {
        ASSERT_TRUE(replace_file(folder, "disk.img", boot_disk(), Durability::process_crash));
    }
    static std::string refusal_of(const TaskSpec& spec, const Config& options = {}) {
        const auto started = driver(options)->start(spec, [](const TaskExit&) {});
        return started ? "" : started.error().message;
    }
};

TEST_F(QemuTest, fingerprints_the_emulator) {
    const auto found = driver()->fingerprint();
    EXPECT_EQ(found.health, DriverFingerprint::Health::healthy) << found.description;
    EXPECT_EQ(found.attributes.at("driver.qemu"), "1");
    EXPECT_GT(std::atoi(found.attributes.at("driver.qemu.version").c_str()), 0);
    EXPECT_HAS(found.attributes.at("driver.qemu.emulators"), "qemu-system-x86_64");
    const Config others{{"emulators_allowlist", ConfigValue::List{"qemu-system-none"}}};
    EXPECT_EQ(driver(others)->fingerprint().health, DriverFingerprint::Health::undetected);
}

TEST_F(QemuTest, a_machine_starts_and_is_switched_off_by_its_power_button) {
    TemporaryDirectory images;
    put_disk(images.path());
    ScriptTask task{root_.path(), ""};
    put_disk(task.dir().local("web"));
    for (const std::string& image : {std::string{"local/disk.img"}, images.path() + "/disk.img"}) {
        task.spec.attempt = *task.spec.attempt + 1;
        task.spec.limits.memory_mib = 64;
        task.spec.environment.emplace_back("NOMAD_HOST_PORT_ssh", "24700");
        task.spec.config = {{"image_path", image},
                            {"graceful_shutdown", true},
                            {"guest_agent", true},
                            {"port_map", ConfigValue::Object{{"ssh", 22}}},
                            {"args", ConfigValue::List{"-smp", "1"}}};
        const auto qemu = driver({{"image_paths", ConfigValue::List{images.path()}}});
        ExitCatcher catcher;
        const auto started = qemu->start(task.spec, catcher.callback());
        ASSERT_TRUE(started) << started.error().message;
        const bool ready =
            eventually([&] { return catcher.count() > 0 || task.output().contains("ready"); });
        EXPECT_TRUE(ready && catcher.count() == 0)
            << task.output() << content_of(task.log("stderr"));
        ASSERT_TRUE(qemu->stop(started->handle, "", std::chrono::hours{1}));
        EXPECT_TRUE(catcher.wait().succeeded()) << "a signal would have ended it otherwise";
        ASSERT_TRUE(qemu->destroy(started->handle));
        std::filesystem::remove(task.log());
    }
}

TEST_F(QemuTest, an_image_outside_of_the_allocation_is_refused) {
    TemporaryDirectory host;
    put_disk(host.path());
    ScriptTask task{root_.path(), ""};
    const std::string link = task.dir().local("web") + "/link.img";
    ASSERT_EQ(::symlink((host.path() + "/disk.img").c_str(), link.c_str()), 0);
    for (const std::string& image : {host.path() + "/disk.img", std::string{"local/link.img"},
                                     std::string{"/local/link.img"}}) {
        task.spec.config = {{"image_path", image}};
        EXPECT_HAS(refusal_of(task.spec), "lies neither in the allocation's directory");
    }
    task.spec.config = {{"image_path", "local/none.img"}};
    EXPECT_HAS(refusal_of(task.spec), "\"local/none.img\" does not exist");
}

TEST_F(QemuTest, what_the_operator_does_not_allow_is_refused_by_name) {
    struct Row {
        Config config;
        const char* message;
    };
    const Row rows[]{
        {{}, "\"image_path\" is required"},
        {{{"image_path", "a"}, {"emulator", "/bin/sh"}}, "emulators_allowlist"},
        {{{"image_path", "a"}, {"args", ConfigValue::List{"-smp", "2", "-fda", "x"}}}, "\"-fda\""},
        {{{"image_path", "a"}, {"port_map", ConfigValue::Object{{"web", 80}}}}, "names \"web\""},
    };
    const auto qemu = driver({{"args_allowlist", ConfigValue::List{"-smp"}}});
    ScriptTask task{root_.path(), ""};
    for (const Row& row : rows) {
        task.spec.config = row.config;
        const auto valid = qemu->validate(task.spec);
        ASSERT_FALSE(valid) << row.message;
        EXPECT_HAS(valid.error().message, row.message);
    }
}

}  // namespace
}  // namespace drover::drivers
