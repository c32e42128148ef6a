// The comparison of systemd units names what a move would drop.
#include "engine/migration/unit_settings.hpp"
#include "tests/engine/source_file.hpp"

#include <gtest/gtest.h>

namespace drover::migration {
namespace {

std::string differences_to(const std::string& unit) {
    std::string texts;
    for (const Finding& one :
         compare_units("nomad.service", unit, source_file("agent/package/drover.service.in"))) {
        if (one.kind != Finding::Kind::moves)
            texts += one.text.substr(0, one.text.find(';')) + "\n";
    }
    return texts;
}

TEST(UnitSettings, names_only_what_is_missing) {
    EXPECT_EQ(differences_to(source_file("tests/machine/guest_files/nomad.service")),
              "drover.service lacks LimitMEMLOCK=infinity\n");
}

TEST(UnitSettings, reads_drop_ins_and_shows_no_secret) {
    EXPECT_EQ(
        differences_to(
            "KillMode=process\r\nAfter=a.service\r\nAfter=\r\nAfter=network-online.target \\\r\n"
            "  vpn.service\r\nEnvironment=TOKEN=secret\r\n"),
        "drover.service lacks After=vpn.service\ndrover.service lacks Environment=TOKEN=...\n");
    EXPECT_EQ(differences_to("KillMode=process\nKillMode=mixed"),
              "systemd would end the tasks with Nomad\n");
}

}  // namespace
}  // namespace drover::migration
