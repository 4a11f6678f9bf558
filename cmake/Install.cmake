# `cmake --install build/release --prefix /usr` puts what is to run where a package would have it, and
# `cpack --config build/release/CPackConfig.cmake` makes that package, with what it depends on.
install(TARGETS moldau RUNTIME DESTINATION bin)
# Found beside the program by `moldau lab run`, which spoils disks and clocks with them.
install(TARGETS moldau_disk_shim moldau_clock_shim moldau_dns_shim LIBRARY DESTINATION lib/moldau)
# Debian's standard library is older than the compiler's.
if(MOLDAU_DEVELOPMENT)
    install(FILES ${MOLDAU_STANDARD_LIBRARY} DESTINATION lib/moldau RENAME libstdc++.so.6)
    install(CODE "execute_process(COMMAND strip \$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/lib/moldau/libstdc++.so.6)")
    install(FILES /usr/share/doc/libstdc++6/copyright DESTINATION share/doc/moldau RENAME copyright.libstdc++6 OPTIONAL)
    set_target_properties(moldau PROPERTIES INSTALL_RPATH $ORIGIN/../lib/moldau)
    set_target_properties(moldau_client PROPERTIES INSTALL_RPATH $ORIGIN/moldau)
    # By default CMake reserves room for that path with empty entries, which the loader takes for the working directory.
    if(NOT CMAKE_BUILD_RPATH)
        set_target_properties(moldau moldau_client PROPERTIES BUILD_WITH_INSTALL_RPATH ON INSTALL_RPATH_USE_LINK_PATH ON)
    endif()
endif()
# The client library, for find_package(moldau) and pkg-config.
install(TARGETS moldau_client LIBRARY DESTINATION lib)
install(DIRECTORY client/include/moldau DESTINATION include)
include(CMakePackageConfigHelpers)
write_basic_package_version_file(moldau-config-version.cmake COMPATIBILITY SameMajorVersion)
install(FILES deploy/client/moldau-config.cmake ${CMAKE_CURRENT_BINARY_DIR}/moldau-config-version.cmake
        DESTINATION lib/cmake/moldau)
configure_file(deploy/client/moldau.pc.in moldau.pc @ONLY)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/moldau.pc DESTINATION lib/pkgconfig)
install(FILES deploy/systemd/moldau@.service DESTINATION lib/systemd/system)
install(FILES deploy/systemd/moldau.conf DESTINATION lib/sysusers.d)
install(FILES deploy/systemd/node.properties DESTINATION share/doc/moldau/examples)
install(FILES LICENSE DESTINATION share/doc/moldau RENAME copyright)
# These libraries are compiled into the program.
foreach(package libboost${Boost_VERSION_MAJOR}.${Boost_VERSION_MINOR}-dev libcli11-dev nlohmann-json3-dev
        libabsl-dev libgrpc-dev libprotobuf-dev libre2-dev librocksdb-dev)
    install(FILES /usr/share/doc/${package}/copyright DESTINATION share/doc/moldau RENAME copyright.${package} OPTIONAL)
endforeach()
# Where Debian's shells look for completions.
install(FILES cli/help/moldau.bash DESTINATION share/bash-completion/completions RENAME moldau)
install(FILES cli/help/moldau.zsh DESTINATION share/zsh/vendor-completions RENAME _moldau)
install(FILES cli/help/moldau.fish DESTINATION share/fish/vendor_completions.d)

set(CMAKE_SKIP_INSTALL_ALL_DEPENDENCY ON)  # the tests need not be built for it
set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_DIRECTORY ${CMAKE_BINARY_DIR})
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "Event streaming for Kafka clients")
set(CPACK_PACKAGE_CONTACT "the maintainers of Moldau")
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA ${CMAKE_SOURCE_DIR}/deploy/systemd/postinst
    ${CMAKE_SOURCE_DIR}/deploy/systemd/prerm ${CMAKE_SOURCE_DIR}/deploy/client/triggers)
set(CPACK_STRIP_FILES ON)
include(CPack)
