// GoogleTest's own main() would not prepare the process.
#include <gtest/gtest.h>

#include "io/os/process.hpp"

int main(int argc, char** argv) {
    drover::os::prepare_process();
    testing::InitGoogleTest(&argc, argv);
    return RUN_ALL_TESTS();
}
