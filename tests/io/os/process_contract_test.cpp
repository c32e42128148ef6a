// What the process, its addresses and its calendar do on every system.
#include <gtest/gtest.h>

#include <algorithm>
#include <thread>
#include <utility>

#include "io/os/calendar.hpp"
#include "io/os/file_status.hpp"
#include "io/os/path.hpp"
#include "io/os/process.hpp"
#include "io/os/socket.hpp"

namespace drover::os {
namespace {

TEST(ProcessContract, the_program_finds_itself_and_its_variables) {
    EXPECT_TRUE(status_of(own_program()).value().is_regular());
    set_variable("DROVER_CONTRACT", "a=b");
    EXPECT_EQ(std::ranges::count(own_environment(), "DROVER_CONTRACT=a=b"), 1);
    EXPECT_TRUE(matches_glob("*_CONTRAC?", "DROVER_CONTRACT"));
    EXPECT_FALSE(matches_glob("DROVER", "DROVER_CONTRACT"));
}

TEST(ProcessContract, a_thread_local_object_is_whole_when_its_destructor_runs) {
    static int whole = 0;
    struct Canary {
        ~Canary() {
            // This takes the place of memory that has been freed too early.
            const std::vector<std::string> others(64, std::string(sizeof text, 'x'));
            whole += std::ranges::count(text, 'c') == std::ssize(text) ? 1 : 0;
        }
        std::array<char, 200> text{};
    };
    for (int i = 0; i < 20; ++i) {
        std::thread{[] {
            thread_local Canary canary;
            canary.text.fill('c');
        }}.join();
    }
    EXPECT_EQ(std::exchange(whole, 0), 20);
}

TEST(ProcessContract, addresses_have_one_spelling) {
    EXPECT_EQ(ip_text(parse_ip("FD00:0:0::01", true).value(), true), "fd00::1");
    EXPECT_EQ(ip_text(parse_ip("10.0.0.1", false).value(), false), "10.0.0.1");
    for (const char* text : {"10.1", "10.0.0.1:80", "10.0.0.256", ""})
        EXPECT_FALSE(parse_ip(text, false)) << text;
}

TEST(ProcessContract, the_zone_is_the_distance_of_local_time_from_utc) {
    std::tm local{};
    local.tm_year = 2024 - 1900, local.tm_mon = 1, local.tm_mday = 29, local.tm_hour = 5;
    constexpr std::time_t as_utc = 1'709'182'800;
    EXPECT_EQ(seconds_of(local), as_utc);
    EXPECT_EQ(zone_text(local, as_utc, ":"), "Z");
    EXPECT_EQ(zone_text(local, as_utc - 19'800, ":"), "+05:30");
    EXPECT_EQ(zone_text(local, as_utc + 12'600, ""), "-0330");
}

}  // namespace
}  // namespace drover::os
