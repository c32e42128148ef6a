// Tests the java driver. The tests need a JDK.
#include "drivers/java/java.hpp"

#include <sys/stat.h>

#include <cstdlib>
#include <filesystem>

#include "tests/drivers/isolated.hpp"
#include "tests/drivers/listener.hpp"

namespace drover::drivers {
namespace {

constexpr const char* program = R"(
public class Hello {
    public static void main(String[] words) {
        System.out.println("hello " + String.join(",", words) + " " + System.getProperty("where")
            + " " + System.getProperty("user.name") + " " + System.getProperty("user.dir"));
        System.exit(words.length);
    }
})";

class JavaTest : public IsolatedTest {
protected:
    void SetUp() override {
        IsolatedTest::SetUp();
        if (IsSkipped()) return;
        if (std::system("command -v javac jar >/dev/null") != 0) GTEST_SKIP() << "needs a JDK";
    }

    static std::unique_ptr<Java> driver(const Config& options = {}) {
        auto read = java_options_of(options);
        EXPECT_TRUE(read) << read.error().message;
        read->launch.executor_command = {DROVER_EXECUTOR};
        read->launch.exec_helper_command = {DROVER_EXECUTOR, "entrance"};
        return std::make_unique<Java>(*read);
    }
};

TEST_F(JavaTest, fingerprints_the_java_runtime) {
    const auto found = driver()->fingerprint();
    EXPECT_EQ(found.health, DriverFingerprint::Health::healthy) << found.description;
    EXPECT_EQ(found.attributes.at("driver.java"), "1");
    EXPECT_NE(std::atoi(found.attributes.at("driver.java.version").c_str()), 0);
    EXPECT_HAS(found.attributes.at("driver.java.runtime"), "Runtime Environment");
    EXPECT_HAS(found.attributes.at("driver.java.vm"), "VM");
}

TEST_F(JavaTest, a_class_and_an_archive_run_isolated) {
    ScriptTask task{root_.path(), ""};
    const std::string local = task.dir().local("web");
    ASSERT_TRUE(replace_file(local, "Hello.java", program, Durability::process_crash));
    const std::string build = "cd " + local + " && javac Hello.java && jar cfe hello.jar Hello " +
                              "Hello.class && chmod 644 *";
    ASSERT_EQ(std::system(build.c_str()), 0);
    const Config common{{"jvm_options", ConfigValue::List{"-Dwhere=inside", "-Xmx64m"}},
                        {"args", ConfigValue::List{"a", "b"}}};
    Config of_class = common;
    of_class["class"] = "Hello";
    of_class["class_path"] = "/local";
    Config of_archive = common;
    of_archive["jar_path"] = "local/hello.jar";
    for (const Config& config : {of_class, of_archive}) {
        task.spec.config = config;
        task.spec.attempt = *task.spec.attempt + 1;
        const auto java = driver();
        ExitCatcher catcher;
        const auto started = java->start(task.spec, catcher.callback());
        ASSERT_TRUE(started) << started.error().message;
        EXPECT_EQ(catcher.wait().exit_code, 2) << content_of(task.log("stderr"));
    }
    const std::string line = "hello a,b inside nobody /\n";
    EXPECT_EQ(task.output(), line + line);
}

TEST_F(JavaTest, alloc_exec_sees_the_tasks_files) {
    ScriptTask task{root_.path(), ""};
    const std::string local = task.dir().local("web");
    ASSERT_TRUE(replace_file(local, "Wait.java", R"(
public class Wait {
    public static void main(String[] words) throws Exception {
        System.out.println("ready");
        Thread.sleep(600000);
    }
})",
                             Durability::process_crash));
    ASSERT_EQ(std::system(("cd " + local + " && javac Wait.java && chmod 644 *").c_str()), 0);
    task.spec.config = {{"class", "Wait"}, {"class_path", "/local"}};
    const auto java = driver();
    ExitCatcher catcher;
    const auto started = java->start(task.spec, catcher.callback());
    ASSERT_TRUE(started) << started.error().message;
    ASSERT_TRUE(task.is_ready());
    const Listener listener;
    const auto session = java->exec(
        started->handle, {{"sh", "-c", "id -un; ls /local; exit 4"}, false}, listener.receiver());
    ASSERT_TRUE(session) << session.error().message;
    EXPECT_EQ(listener.end().value_or(-1), 4);
    EXPECT_EQ(listener.output(), "nobody\nWait.class\nWait.java\n");
    EXPECT_EQ(listener.errors(), "");
    EXPECT_TRUE(java->destroy(started->handle).has_value());
}

TEST_F(JavaTest, a_task_without_a_program_is_refused) {
    ScriptTask task{root_.path(), ""};
    task.spec.config = {{"args", ConfigValue::List{"a"}}};
    const auto valid = driver()->validate(task.spec);
    ASSERT_FALSE(valid);
    EXPECT_HAS(valid.error().message, "\"jar_path\" or \"class\" is required");
}

}  // namespace
}  // namespace drover::drivers
