#include <gtest/gtest.h>

#include "drivers/nvidia/nvidia.hpp"

namespace drover::drivers {
namespace {

TEST(Nvidia, ReportsTheAttributesOfEachModel) {
    const auto groups = nvidia::Finder{DROVER_NVIDIA_LIBRARY}.find();
    ASSERT_EQ(groups.size(), 2U);
    const DeviceGroup& tesla = groups[0];
    EXPECT_EQ(tesla.vendor + "/" + tesla.type + "/" + tesla.name, "nvidia/gpu/Tesla T4");
    ASSERT_EQ(tesla.devices.size(), 2U);
    EXPECT_EQ(tesla.devices[1].id, "GPU-two");
    EXPECT_EQ(tesla.devices[1].health_problem, "");
    EXPECT_EQ(std::get<std::int64_t>(tesla.attributes.at("memory").value), 15'360);
    EXPECT_EQ(tesla.attributes.at("memory").unit, "MiB");
    EXPECT_EQ(std::get<std::string>(tesla.attributes.at("driver_version").value), "550.54");
    EXPECT_FALSE(tesla.attributes.contains("power")) << "this library does not tell it";
    EXPECT_NE(groups[1].devices.at(0).health_problem, "") << "a task could not be given this one";
}

TEST(Nvidia, FindsNothingWithoutTheLibrary) {
    EXPECT_TRUE(nvidia::Finder{"no-such-library.so"}.find().empty());
}

TEST(Nvidia, ATaskSeesTheDevicesThatItWasGiven) {
    const auto variables = nvidia::Finder{}.environment_for({"GPU-one", "GPU-two"});
    EXPECT_EQ(variables.at(0),
              (std::pair<std::string, std::string>{"NVIDIA_VISIBLE_DEVICES", "GPU-one,GPU-two"}));
}

}  // namespace
}  // namespace drover::drivers
