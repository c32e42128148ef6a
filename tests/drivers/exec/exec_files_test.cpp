// Tests the job's files inside host directories, and the standard streams of an exec task.
#include <sys/stat.h>

#include <filesystem>
#include <set>

#include "tests/drivers/isolated.hpp"

namespace drover::drivers {
namespace {

// A temporary directory plays the role of a host directory, which the task sees at /shown.
class ExecFiles : public IsolatedTest {
protected:
    // Writes a file as the agent renders a template: by rename, in world-readable directories.
    static void give(std::string folder, const std::filesystem::path& file, const std::string& text,
                     unsigned mode = readable_file) {
        for (const auto& name : file.parent_path()) {
            folder += "/" + name.string();
            ASSERT_TRUE(make_directories(folder, readable_directory));
        }
        ASSERT_TRUE(replace_file(folder, file.filename(), text, Durability::process_crash, mode));
    }
    [[nodiscard]] Config options() const {
        ConfigValue::Object paths{{host_.path(), "/shown"}};
        for (const auto& [source, place] : default_host_paths()) paths[source] = place;
        return {{"chroot_env", paths}};
    }
    [[nodiscard]] std::set<std::string> host_files() const {
        std::set<std::string> files;
        for (const auto& entry : std::filesystem::recursive_directory_iterator{host_.path()}) {
            files.insert(entry.path().string() + content_of(entry.path()));
        }
        return files;
    }

    TemporaryDirectory host_;
};

TEST_F(ExecFiles, job_files_are_visible_at_any_path_and_after_a_restart) {
    ScriptTask task{root_.path(),
                    "exec 2>&1; cat /etc/shop/shop.conf /etc/hosts /usr/share/shop.txt /lib/shop; "
                    "shop; /usr/bin/tool; id -un"};
    const std::string& own = task.spec.task_dir;
    give(own, "etc/shop/shop.conf", "conf\n");
    give(own, "etc/hosts", "hosts\n");
    give(own, "usr/share/shop.txt", "share\n");
    give(own, "lib/shop", "lib\n");
    give(own, "bin/shop", "#!/bin/sh\necho bin\n", 0755);
    give(own, "usr/bin/tool", "#!/bin/sh\necho tool\n", 0755);
    give(host_.path(), "hosts", "of the network\n");
    task.spec.network.hosts_file = host_.path() + "/hosts";
    std::string expected;
    for (const std::uint64_t attempt : {1U, 2U}) {
        task.spec.attempt = attempt;
        EXPECT_TRUE(run_to_end(task).succeeded());
        expected += "conf\nhosts\nshare\nlib\nbin\ntool\nnobody\n";
        EXPECT_EQ(task.output(), expected);
    }
}

TEST_F(ExecFiles, a_file_that_is_rendered_again_changes_in_the_running_task) {
    give(host_.path(), "conf", "host\n");
    ScriptTask task{root_.path(),
                    "cat /shown/conf; echo ready; "
                    "until grep -q second /shown/conf; do sleep 0.01; done"};
    give(task.spec.task_dir, "shown/conf", "first\n");
    const auto started = start(task, options());
    ASSERT_TRUE(started) << started.error().message;
    EXPECT_TRUE(task.is_ready());
    give(task.spec.task_dir, "shown/conf", "second\n");
    EXPECT_TRUE(catcher_.wait().succeeded());
    EXPECT_EQ(task.output(), "first\nready\n");
}

TEST_F(ExecFiles, the_hosts_files_stay_visible_and_unchanged_beside_them) {
    for (const char* file : {"top", "gone", "a/kept", "b/kept", "c/kept"})
        give(host_.path(), file, "host\n");
    std::filesystem::create_directory_symlink("b", host_.path() + "/link");
    TemporaryDirectory volume;
    ScriptTask task{root_.path(),
                    "cd /shown; cat top a/kept a/own link/kept link/own c/kept; ls; "
                    "for f in top a/kept b/kept b/new link/kept c/kept c/new; do "
                    "touch $f && echo wrote $f; rm $f && echo removed $f; done; touch c/data/new"};
    task.spec.user = "root";
    task.spec.mounts = {{volume.path(), "/shown/c/data", false, "private"}};
    for (const char* file : {"shown/own", "shown/a/own", "shown/link/own"})
        give(task.spec.task_dir, file, "job\n");
    task.spec.logs.disabled = true;
    const auto before = host_files();
    EXPECT_TRUE(run_to_end(task, options()).succeeded());
    EXPECT_EQ(host_files(), before);
    EXPECT_TRUE(std::filesystem::exists(volume.path() + "/new"));

    std::filesystem::remove(host_.path() + "/gone");
    task.spec.logs.disabled = false;
    task.spec.attempt = 2;
    EXPECT_TRUE(run_to_end(task, options()).succeeded());
    EXPECT_EQ(task.output(),
              "host\nhost\njob\nhost\njob\nhost\na\nb\nc\nlink\nown\ntop\nremoved link/kept\n")
        << "only the task's own link can be removed";
}

TEST_F(ExecFiles, a_closed_folder_of_the_host_is_not_opened_by_files_of_the_job) {
    for (const char* folder : {"keys", "more"}) {
        give(host_.path(), std::string{folder} + "/key", "of the host\n");
        ::chmod((host_.path() + "/" + folder).c_str(), private_directory);
    }
    TemporaryDirectory volume;
    ScriptTask task{root_.path(), "exec 2>&1; cd /shown; ls keys; ls more"};
    give(task.spec.task_dir, "shown/keys/own", "job\n");
    task.spec.mounts = {{volume.path(), "/shown/more/data", false, "private"}};
    EXPECT_TRUE(run_to_end(task, options()).succeeded());
    EXPECT_EQ(task.output(), "own\ndata\n");
}

TEST_F(ExecFiles, mount_points_are_readable_whatever_the_agents_umask_is) {
    give(host_.path(), "real.conf", "nameserver 192.0.2.53\n");
    std::filesystem::create_symlink("/run/resolve/stub.conf", host_.path() + "/resolv.conf");
    ScriptTask task{root_.path(), "exec 2>&1; cat /etc/resolv.conf /deep/in/here/real.conf"};
    task.spec.network.resolv_conf = host_.path() + "/real.conf";
    task.spec.mounts = {{host_.path(), "/deep/in/here", true, "private"}};
    ConfigValue::Object paths{{host_.path(), "/etc"}};
    for (const char* path : {"/bin", "/lib", "/lib64", "/usr"}) paths[path] = path;
    const mode_t before = ::umask(077);
    (void)run_to_end(task, {{"chroot_env", paths}});
    ::umask(before);
    EXPECT_EQ(task.output(), "nameserver 192.0.2.53\nnameserver 192.0.2.53\n");
}

TEST_F(ExecFiles, the_user_opens_its_streams_by_name_and_is_named_in_the_environment) {
    ScriptTask task{root_.path(),
                    "[ $HOME = ~nobody ] && echo $USER $LOGNAME > /dev/stdout; "
                    "echo oh > /dev/stderr"};
    task.spec.environment.emplace_back("LOGNAME", "of-the-job");
    EXPECT_TRUE(run_to_end(task).succeeded());
    EXPECT_EQ(task.output(), "nobody of-the-job\n");
    EXPECT_EQ(content_of(task.log("stderr")), "oh\n");
}

}  // namespace
}  // namespace drover::drivers
